package io.quorate.datamove.archive;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.client.UnavailableException;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.ChangeFeed;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.placement.PlacementException;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import io.quorate.datamove.storage.AppendableStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.FileStorage.WriterLock;
import io.quorate.datamove.storage.LockLostException;
import io.quorate.datamove.storage.StorageException;
import io.quorate.model.KeyRange;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Archives all changes of a cluster, with base backups from time to time, until its thread is interrupted. A later run
 * continues where this one stopped.
 */
public final class ArchiveLoop {
  private static final Duration POLL = Duration.ofMillis(500);
  private static final long SYNC_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long REPORT_NANOS = Duration.ofSeconds(30).toNanos();
  private static final long UPKEEP_NANOS = Duration.ofSeconds(10).toNanos();
  /** After this time without a failure, the next one begins a new outage. */
  private static final long OUTAGE_END_NANOS = Duration.ofMinutes(5).toNanos();

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

  private final QuorateClient client;
  private final Settings settings;
  private final Consumer<String> progress;
  private final Duration retryPause;
  private final ArchiveStore store;
  private final ExecutorService mergeThread =
      Executors.newSingleThreadExecutor(DaemonThreads.named("archive-merge"));
  private CompletableFuture<?> merge = CompletableFuture.completedFuture(null);
  private boolean started;
  private long outageNanos;
  private long lastFailureNanos;

  /**
   * Settings of an archive.
   *
   * @param storage the archive, or an empty place for it
   * @param name distinguishes the archives of one cluster
   * @param baseEvery time between two base backups
   * @param keep age up to which every revision can be restored; older files are deleted
   * @param keepHistory how long the cluster keeps changes for an archive that is not running or cannot write
   * @param parallel ranges read at once for a base backup
   * @param bytesPerSecond maximum rate of a base backup; 0: no limit
   */
  public record Settings(
      FileStorage storage,
      String name,
      Duration baseEvery,
      Duration keep,
      Duration keepHistory,
      int parallel,
      long bytesPerSecond) {}

  public ArchiveLoop(QuorateClient client, Settings settings, Consumer<String> progress) {
    this(client, settings, progress, RETRY_PAUSE);
  }

  ArchiveLoop(
      QuorateClient client, Settings settings, Consumer<String> progress, Duration retryPause) {
    this.client = client;
    this.settings = settings;
    this.progress = progress;
    this.retryPause = retryPause;
    this.store = new ArchiveStore(settings.storage());
  }

  /**
   * Runs until the thread is interrupted. Waits while the storage or the cluster is unavailable, unless it has been so from
   * the start.
   *
   * @throws StorageException if the storage cannot be used
   */
  public void run() {
    try (WriterLock lock = settings.storage().lock("archive.lock")) {
      settings.storage().removeUnfinished();
      try (BaseSchedule bases = new BaseSchedule(client, settings, store, progress)) {
        while (true) {
          try {
            follow(lock, bases);
          } catch (RuntimeException e) {
            if (!canRetry(e)) {
              throw e;
            }
            progress.accept("archive interrupted: " + Futures.cause(e).getMessage()
                + "; next attempt in " + retryPause.toSeconds() + " s");
            TimeUnit.NANOSECONDS.sleep(retryPause.toNanos());
          }
        }
      }
    } catch (InterruptedException e) {
      progress.accept("archive stopped");
    } finally {
      mergeThread.shutdownNow();
    }
  }

  /** The cluster keeps the changes for a while, so that a full disk or an outage leaves no gap. */
  private boolean canRetry(RuntimeException failure) {
    long now = System.nanoTime();
    if (outageNanos == 0 || now - lastFailureNanos > OUTAGE_END_NANOS) {
      outageNanos = now;
    }
    lastFailureNanos = now;
    if (!started || now - outageNanos > settings.keepHistory().toNanos()) {
      return false;
    }
    Throwable cause = Futures.cause(failure);
    return (cause instanceof StorageException && !(cause instanceof LockLostException))
        || cause instanceof UnavailableException
        || (cause instanceof PlacementException pd && pd.code() == PlacementError.Code.UNAVAILABLE)
        || (cause instanceof RefusedException refused && refused.code() == RefusalCode.COMPACTED);
  }

  private void follow(WriterLock lock, BaseSchedule bases) throws InterruptedException {
    Optional<Long> last = store.recover();
    try (ChangeFeed feed = open(last)) {
      long from = feed.position().revision();
      if (last.isPresent() && last.get() < from) {
        progress.accept("the cluster no longer has the changes after revision " + last.get()
            + ": the archive continues with a new base backup");
        bases.takeNow();
      } else if (last.isPresent() && store.timeline().baseFor(last.get()).isEmpty()) {
        // An earlier run ended after such a gap, before its base backup was complete.
        bases.takeNow();
      }
      try (ChangeWriter file = store.write(from)) {
        started = true;
        append(feed, file, lock, bases);
      }
    }
  }

  /** Continues after the last archived revision, or starts now if its changes are no longer available. */
  private ChangeFeed open(Optional<Long> last) {
    ChangeFeedOptions options = ChangeFeedOptions.of("archive-" + settings.name(), KeyRange.ALL)
        .withKeepHistory(settings.keepHistory());
    long now = client.snapshot().join().revision();
    if (last.isPresent() && isOfThisCluster(last.get(), now)) {
      try {
        return ChangeFeed.open(client, options.from(Checkpoint.after(last.get())));
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof PlacementException refused
            && refused.code() == PlacementError.Code.COMPACTED)) {
          throw e;
        }
      }
    }
    return ChangeFeed.open(client, options.from(Checkpoint.after(now)));
  }

  /** A restored cluster continues above the revisions of the archive. Another one must not be mixed with it. */
  private boolean isOfThisCluster(long last, long now) {
    String cluster = Long.toHexString(client.placement().clusterId());
    List<ArchiveStore.Base> bases = store.bases();
    if (bases.isEmpty() || bases.get(bases.size() - 1).manifest().clusterId().equals(cluster)) {
      return true;
    }
    if (now <= last) {
      throw new BackupException(settings.storage()
          + " is the archive of another cluster, with later revisions: use an empty directory");
    }
    return false;
  }

  private void append(ChangeFeed feed, ChangeWriter file, WriterLock lock, BaseSchedule bases)
      throws InterruptedException {
    LeaseTimes leases = new LeaseTimes(client.leases());
    long synced = System.nanoTime();
    long reported = synced;
    long upkeep = synced;
    while (true) {
      Optional<ChangeBatch> batch = feed.poll(POLL);
      if (batch.isPresent()) {
        file.append(records(batch.get(), leases));
      }
      long now = System.nanoTime();
      if (now - synced >= SYNC_NANOS) {
        feed.commit(Checkpoint.after(file.sync()));
        synced = now;
      }
      if (now - reported >= REPORT_NANOS) {
        progress.accept("archived up to revision " + feed.position().revision());
        reported = now;
      }
      if (now - upkeep >= UPKEEP_NANOS) {
        lock.check();
        merge();
        upkeep = now;
      }
      bases.run(lock);
    }
  }

  private static List<KeyValue> records(ChangeBatch batch, LeaseTimes leases)
      throws InterruptedException {
    List<KeyValue> records = new ArrayList<>(batch.changes().size() + 1);
    records.addAll(leases.of(batch.changes()));
    batch.changes().forEach(event -> records.add(ArchiveRecord.change(event)));
    records.add(
        ArchiveRecord.checkpoint(batch.checkpoint().revision(), System.currentTimeMillis()));
    return records;
  }

  /** Merges small files, unless the storage has none because its files grow. */
  private void merge() {
    if (merge.isDone() && !(settings.storage() instanceof AppendableStorage)) {
      merge = CompletableFuture.runAsync(new ChangeMerger(store)::run, mergeThread)
          .exceptionally(e -> {
            progress.accept("merging small files failed: " + Futures.cause(e).getMessage()
                + "; it is repeated");
            return null;
          });
    }
  }
}
