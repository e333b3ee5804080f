package io.quorate.datamove.transfer;

import io.quorate.api.Internal;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.Outage;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.Termination;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.NamespaceStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Runs one endless transfer for each namespace of a cluster, each on a thread of its own, and
 * follows creations and drops. One namespace cannot stop the others: its failure is reported, and
 * its transfer starts again. Not thread-safe. Blocks.
 *
 * @hidden
 */
@Internal
public final class EachNamespace {
  /** Ends the name of a namespace that is filled to replace another one. */
  public static final String STAGING_SUFFIX = ".restoring";

  private static final long POLL_MILLIS = 1_000;
  private static final long RETRY_MILLIS = 30_000;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  /** Each transfer begins with a copy of all keys. */
  private static final int STARTS_PER_POLL = 4;

  /** An archive, a mirror or a feed. */
  public interface Transfer {
    /** Runs until its thread is interrupted. */
    void run(NamespaceInfo namespace, QuorateClient client, Consumer<String> lines)
        throws InterruptedException;
  }

  /**
   * The namespaces of the cluster.
   *
   * @param waiting names of those that have no transfer yet
   * @param revision the newest one after they were listed
   */
  public record Listing(List<NamespaceInfo> covered, List<String> waiting, long revision) {}

  private final QuorateClient operator;
  private final Transfer transfer;
  private final Consumer<String> lines;
  private final boolean includesEmpty;
  /** By label, so that a renamed namespace begins a new transfer. */
  private final Map<String, Future<?>> running = new ConcurrentHashMap<>();

  private final BlockingQueue<RuntimeException> failureOfDefault = new ArrayBlockingQueue<>(1);
  private final ExecutorService threads =
      Executors.newCachedThreadPool(DaemonThreads.named("namespace-transfer"));

  public EachNamespace(QuorateClient operator, Consumer<String> lines, Transfer transfer) {
    this(operator, lines, transfer, false);
  }

  /**
   * Returns one that covers each namespace from its creation on. Its transfer must not keep a
   * restore from filling an empty namespace.
   */
  public static EachNamespace includingEmpty(
      QuorateClient operator, Consumer<String> lines, Transfer transfer) {
    return new EachNamespace(operator, lines, transfer, true);
  }

  private EachNamespace(
      QuorateClient operator, Consumer<String> lines, Transfer transfer, boolean includesEmpty) {
    this.includesEmpty = includesEmpty;
    this.operator = operator;
    this.lines = lines;
    this.transfer = transfer;
  }

  /**
   * Returns the name of a namespace's folder or topic. One that replaces it has another history,
   * and so another label.
   */
  public static String label(NamespaceInfo namespace) {
    return namespace.getName() + "-" + namespace.getId();
  }

  /**
   * Runs until the thread is interrupted or the transfer of {@code default} fails, which is how
   * wrong options show.
   *
   * @param onListed receives the namespaces every second, before the transfers of new ones start
   */
  public void run(Consumer<Listing> onListed) throws InterruptedException {
    List<NamespaceStatus> first = operator.namespaces().list().join();
    Set<Integer> covered = first.stream()
        .map(status -> status.getInfo().getId())
        .collect(Collectors.toCollection(HashSet::new));
    if (!covered.contains(NamespaceKeys.DEFAULT)) {
      throw new BackupException("only root of the namespace default can use --all-namespaces");
    }
    try {
      while (true) {
        list(covered).ifPresent(now -> {
          onListed.accept(now);
          follow(now.covered());
        });
        RuntimeException failure = failureOfDefault.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        if (failure != null) {
          throw failure;
        }
      }
    } finally {
      running.clear();
      Termination.interrupt(threads, STOP_TIMEOUT);
    }
  }

  private Optional<Listing> list(Set<Integer> covered) {
    try {
      List<NamespaceStatus> all = operator.namespaces().list().join();
      return Optional.of(
          cover(all, covered, operator.placement().oracle().current().join().revision()));
    } catch (CompletionException e) {
      if (!Outage.isTemporary(Futures.cause(e))) {
        throw e;
      }
      lines.accept(
          "listing the namespaces failed, retrying: " + Futures.cause(e).getMessage());
      return Optional.empty();
    }
  }

  /**
   * A new namespace is covered from its first key on. Before, its transfer would make a restore
   * into it fail.
   */
  private Listing cover(List<NamespaceStatus> all, Set<Integer> covered, long revision) {
    all.stream()
        .filter(status -> status.getKeys() > 0 && !status.getInfo().getRestoring())
        .forEach(status -> covered.add(status.getInfo().getId()));
    Predicate<NamespaceInfo> isCovered =
        info -> includesEmpty || (covered.contains(info.getId()) && !info.getOpening());
    List<NamespaceInfo> regular = all.stream()
        .map(NamespaceStatus::getInfo)
        .filter(info -> !isStaging(info, all))
        .toList();
    return new Listing(
        regular.stream().filter(isCovered).toList(),
        regular.stream().filter(isCovered.negate()).map(NamespaceInfo::getName).toList(),
        revision);
  }

  private static boolean isStaging(NamespaceInfo info, List<NamespaceStatus> all) {
    return info.getName().endsWith(STAGING_SUFFIX)
        && all.stream()
            .anyMatch(other -> info.getName().equals(other.getInfo().getName() + STAGING_SUFFIX));
  }

  private void follow(List<NamespaceInfo> covered) {
    Set<String> labels = covered.stream().map(EachNamespace::label).collect(Collectors.toSet());
    running.forEach((label, job) -> {
      if (!labels.contains(label)) {
        running.remove(label);
        job.cancel(true);
      }
    });
    for (NamespaceInfo info : covered.stream()
        .filter(one -> !one.getOpening() && !running.containsKey(label(one)))
        .limit(STARTS_PER_POLL)
        .toList()) {
      FutureTask<Boolean> job = new FutureTask<>(() -> repeat(info), true);
      running.put(label(info), job);
      threads.execute(job);
    }
  }

  private void repeat(NamespaceInfo info) {
    Consumer<String> own = line -> lines.accept(info.getName() + ": " + line);
    try {
      for (long pause = 0; running.containsKey(label(info)); pause = RETRY_MILLIS) {
        Thread.sleep(pause);
        runOnce(info, own);
      }
    } catch (InterruptedException stopped) {
      own.accept("stopped");
    }
  }

  private void runOnce(NamespaceInfo info, Consumer<String> own) throws InterruptedException {
    try (QuorateClient client = operator.namespace(info.getName())) {
      // The name may have passed to another namespace since it was listed.
      if (operator.namespaces().show(info.getName()).join().getInfo().getId() == info.getId()) {
        transfer.run(info, client, own);
      }
    } catch (RuntimeException e) {
      if (info.getId() == NamespaceKeys.DEFAULT) {
        failureOfDefault.offer(e);
      } else {

        own.accept("failed, next attempt in " + RETRY_MILLIS / 1000 + " s: "
            + Futures.cause(e).getMessage());
      }
    }
  }
}
