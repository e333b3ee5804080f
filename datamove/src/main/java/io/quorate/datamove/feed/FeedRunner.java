package io.quorate.datamove.feed;

import io.quorate.api.Internal;
import io.quorate.client.KvClient;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.changes.ChangeSink;
import io.quorate.client.changes.ChangeSinkLoop;
import io.quorate.client.changes.ChangeSinkOptions;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.changes.Outage;
import io.quorate.client.placement.OracleState;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.datamove.transfer.KeyTotal;
import io.quorate.datamove.transfer.Progress;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a feed into its sinks, with a {@link ChangeSinkLoop} and a thread for each part. The
 * caller's thread measures the lag and reports the progress, also while a sink blocks. Used once.
 *
 * @hidden
 */
@Internal
public final class FeedRunner {
  private static final Duration MEASURE_EVERY = Duration.ofSeconds(1);
  private static final Duration REPORT_EVERY = Duration.ofSeconds(10);

  /** A feed counts as stalled if its next batch is overdue by this time. */
  private static final Duration OVERDUE = Duration.ofSeconds(8);

  /**
   * Longer than the pause between two retries, so that a sink that keeps failing stays unhealthy.
   */
  private static final Duration RECOVERY = Duration.ofSeconds(15);

  /** Time for the parts to finish their requests when the feed ends. */
  private static final Duration STOP = Duration.ofSeconds(30);

  private final KvClient client;
  private final ChangeFeedOptions feed;
  private final ChangeSinkOptions options;
  private final ProgressListener listener;
  private final Consumer<FeedStatus> reports;
  private final List<ChangeSinkLoop> loops = new ArrayList<>();
  private final List<KeyRange> ranges = new ArrayList<>();
  private final Progress copy = new Progress(this::countKeys);
  private CompletableFuture<OracleState> measure = new CompletableFuture<>();
  private Optional<Long> newest = Optional.empty();
  private volatile long behind = Long.MAX_VALUE;
  private volatile long recoveredNanos = System.nanoTime();

  /**
   * Creates a runner without parts.
   *
   * @param feed options of the whole feed; large revisions always arrive in fragments
   * @param listener receives the numbers, and the reason of each retry as a line
   * @param reports receives the status every ten seconds
   */
  public FeedRunner(
      KvClient client,
      ChangeFeedOptions feed,
      ChangeSinkOptions options,
      ProgressListener listener,
      Consumer<FeedStatus> reports) {
    this.client = client;
    this.feed = feed;
    this.options = options;
    this.listener = listener;
    this.reports = reports;
  }

  /**
   * Returns the number of revisions that are not stored yet, measured once a second;
   * {@link Long#MAX_VALUE} while it is unknown. Thread-safe.
   */
  public long behind() {
    return behind;
  }

  /** Runs the whole range into one sink, which remains open. */
  public void run(ChangeSink sink) throws InterruptedException {
    run(List.of(feed.range()), List.of(sink));
  }

  /**
   * Runs until the thread is interrupted, a part fails, or all copies are complete and only they
   * were requested.
   *
   * @param sinks one for each part; they remain open
   */
  public void run(List<KeyRange> parts, List<ChangeSink> sinks) throws InterruptedException {
    ExecutorService threads =
        Executors.newFixedThreadPool(parts.size(), DaemonThreads.named("changes"));
    try {
      CompletionService<Boolean> running = new ExecutorCompletionService<>(threads);
      ranges.addAll(parts);
      for (int i = 0; i < parts.size(); i++) {
        ChangeSinkLoop loop = new ChangeSinkLoop(
            client, part(i), ReportingSink.of(sinks.get(i), listener), options, this::onRetry);
        loops.add(loop);
        var _ = running.submit(() -> {
          loop.run();
          return true;
        });
      }
      monitor(running);
    } finally {
      threads.shutdownNow();
      threads.awaitTermination(STOP.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private void onRetry(IOException failure) {
    recoveredNanos = System.nanoTime() + RECOVERY.toNanos();
    listener.onLine("storing changes failed and is retried: " + failure.getMessage());
  }

  private ChangeFeedOptions part(int index) {
    return new ChangeFeedOptions(
            ranges.size() == 1 ? feed.name() : feed.name() + "/" + (index + 1),
            ranges.get(index),
            feed.start(),
            feed.previous(),
            feed.keepHistory(),
            feed.progressEvery())
        .withFragments();
  }

  private void monitor(CompletionService<Boolean> running) throws InterruptedException {
    long reportedNanos = System.nanoTime();
    measure = client.base().placement().oracle().current();
    for (int left = loops.size(); left > 0; ) {
      Future<Boolean> ended = running.poll(MEASURE_EVERY.toMillis(), TimeUnit.MILLISECONDS);
      if (ended != null) {
        requireSuccess(ended);
        left--;
        continue;
      }
      measure();
      reportLag();
      if (System.nanoTime() - reportedNanos >= REPORT_EVERY.toNanos()) {
        reportedNanos = System.nanoTime();
        long copied = loops.stream().mapToLong(ChangeSinkLoop::copiedKeys).sum();
        boolean whole = FeedStatus.isCopied(stored());
        long bytes = loops.stream().mapToLong(ChangeSinkLoop::copiedBytes).sum();
        reports.accept(status(whole ? "" : copy.report(copied, bytes)));
        if (!whole) {
          listener.onCopied(copied, copy.total());
        }
      }
    }
  }

  private static void requireSuccess(Future<Boolean> ended) throws InterruptedException {
    try {
      ended.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException known
          ? known
          : new CompletionException(e.getCause());
    }
  }

  /** Ends the feed if another cluster responds at the address, or this one refuses the client. */
  private void measure() {
    if (measure.isDone()) {
      try {
        newest = Optional.of(measure.join().revision());
      } catch (CompletionException e) {
        if (!Outage.isTemporary(e)) {
          throw e;
        }
        newest = Optional.empty();
      }
      measure = client.base().placement().oracle().current();
    }
  }

  private void reportLag() {
    FeedStatus status = status("");
    if (System.nanoTime() - recoveredNanos < 0) {
      reportUnknownLag("storing changes has failed");
    } else if (!status.isFollowing()) {
      reportUnknownLag(
          FeedStatus.isCopied(status.parts()) || status.stalled().isPresent()
              ? status.text("stored")
              : "the initial copy is not complete");
    } else {
      behind = status.behind();
      listener.onFollowing(status.revision(), status.behind());
    }
  }

  private void reportUnknownLag(String reason) {
    behind = Long.MAX_VALUE;
    listener.onLagUnknown(reason);
  }

  private List<Optional<Checkpoint>> stored() {
    return loops.stream().map(ChangeSinkLoop::stored).toList();
  }

  private FeedStatus status(String copyText) {
    Optional<Duration> stalled = loops.stream()
        .filter(loop -> !options.copyOnly() || !FeedStatus.isCopied(List.of(loop.stored())))
        .map(ChangeSinkLoop::sinceStored)
        .max(Comparator.naturalOrder())
        .filter(time -> time.compareTo(feed.progressEvery().plus(OVERDUE)) > 0);
    return new FeedStatus(stored(), newest, stalled, copyText);
  }

  /** Counts the keys that this process has copied or has yet to copy; 0 if that is unknown. */
  private CompletableFuture<Long> countKeys() {
    CompletableFuture<OptionalLong> total = CompletableFuture.completedFuture(OptionalLong.of(0));
    for (int i = 0; i < loops.size(); i++) {
      KeyRange range = ranges.get(i);
      OptionalLong copied = OptionalLong.of(loops.get(i).copiedKeys());
      CompletableFuture<OptionalLong> left = loops
          .get(i)
          .stored()
          .map(Checkpoint::copyFrom)
          .orElse(Optional.of(range.start()))
          .map(from -> KeyRange.of(from, range.end()))
          .map(rest -> KeyTotal.of(client, rest, () -> client.count(rest)))
          .orElse(CompletableFuture.completedFuture(OptionalLong.of(0)));
      total = total.thenCombine(left, (sum, more) -> KeyTotal.sum(sum, KeyTotal.sum(copied, more)));
    }
    return total.thenApply(keys -> keys.orElse(0));
  }
}
