package io.quorate.client.changes;

import io.quorate.client.ClientClosedException;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.Timeouts;
import io.quorate.client.placement.BarrierKeeper;
import io.quorate.client.placement.OracleClient;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.watch.WatchClient.WatchSubscription;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.model.Bytes;
import io.quorate.model.ClusterEpochs;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * All keys of a range as of one revision, and then every later change exactly once, in revision
 * order, over any number of regions. A transaction is divided only if it is too large for one
 * batch, see {@link ChangeFeedOptions#withFragments}. The consumer sets the pace:
 *
 * <pre>{@code
 * try (ChangeFeed feed = ChangeFeed.open(client, ChangeFeedOptions.of("search-index", KeyRange.ALL))) {
 *   while (running) {
 *     Optional<ChangeBatch> batch = feed.poll(Duration.ofSeconds(1));
 *     if (batch.isPresent()) {
 *       index.apply(batch.get());             // and store batch.get().checkpoint() with it
 *       feed.commit(batch.get().checkpoint());
 *     }
 *   }
 * }
 * }</pre>
 *
 * <p>After a restart, {@link ChangeFeedOptions#from} continues at the stored checkpoint. The feed
 * holds a GC barrier at the last committed checkpoint, so compaction does not interrupt it.
 * {@link ChangeSinkLoop} stores a feed with retries. Not thread-safe.
 */
public final class ChangeFeed implements ChangeSource {
  /** Updates requested ahead of the consumer. */
  private static final int PREFETCH = 2;

  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

  private final KvClient client;
  private final ChangeFeedOptions options;
  private final BarrierKeeper barrier;
  private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>(PREFETCH + 1);
  private final RepeatedFailureLog failures;
  private Checkpoint position;
  private @Nullable PageReader pages;
  private @Nullable CompletableFuture<Optional<RangeResult>> page;
  private @Nullable WatchSubscription watch;
  private volatile boolean closed;

  /** The next batch, while it is not known to continue the history of the last one. */
  private Optional<ChangeBatch> unconfirmed = Optional.empty();

  /** Watches that have ended since the last update. */
  private int endedWatches;

  private long nextWatchNanos = System.nanoTime();

  /** Message from the watch: an update, or the reason of its end. */
  private record Signal(
      @Nullable WatchUpdate update, @Nullable Throwable end) {}

  private ChangeFeed(KvClient client, ChangeFeedOptions options) {
    this.client = client;
    this.options = options;
    this.failures = new RepeatedFailureLog(
        "feed=" + options.name() + " read failed, retrying",
        LoggerFactory.getLogger(ChangeFeed.class)::warn);
    this.barrier = BarrierKeeper.hold(
        client.base().placement().history(),
        "changes-" + options.name(),
        "change feed " + options.name(),
        options.start().map(Checkpoint::revision).orElse(0L),
        options.keepHistory());
    this.position = options
        .start()
        .orElseGet(() -> Checkpoint.copy(barrier.revision(), options.range().start()));
  }

  /** Same as {@link #open(KvClient, ChangeFeedOptions)}. */
  public static ChangeFeed open(QuorateClient client, ChangeFeedOptions options) {
    return open((KvClient) client, options);
  }

  /**
   * Opens a feed. Blocks until PD holds its GC barrier.
   *
   * @throws java.util.concurrent.CompletionException with a
   *     {@link io.quorate.client.placement.PlacementException} of code {@code COMPACTED} if the
   *     changes after the start are no longer available: a new copy is necessary
   */
  public static ChangeFeed open(KvClient client, ChangeFeedOptions options) {
    return new ChangeFeed(client, options);
  }

  /** Returns the position after the last returned batch. */
  public Checkpoint position() {
    return position;
  }

  /**
   * Waits for the next batch.
   *
   * @return empty if there was none in time, for example because the cluster is unavailable
   * @throws QuorateException if the feed cannot continue: {@link RefusedException} with code
   *     {@code COMPACTED} if the GC barrier had expired, or a recovery has lost data. Each later
   *     call throws too
   */
  @Override
  public Optional<ChangeBatch> poll(Duration timeout) throws InterruptedException {
    if (closed) {
      throw new ClientClosedException("the change feed was closed");
    }
    long deadlineNanos = System.nanoTime() + Timeouts.limited(timeout).toNanos();
    if (unconfirmed.isEmpty()) {
      unconfirmed = position.copyFrom().isPresent()
          ? copy(position.copyFrom().get(), deadlineNanos)
          : follow(deadlineNanos);
    }
    Optional<ChangeBatch> next = unconfirmed;
    if (next.isEmpty() || !isInSameEpoch(next.get().checkpoint(), deadlineNanos)) {
      return Optional.empty();
    }
    unconfirmed = Optional.empty();
    position = next.get().checkpoint();
    return next;
  }

  /**
   * The stores serve a feed below the compacted revision, and so across the start of an epoch. Only
   * a gap in the revisions can hide that start, or a copy, whose pages all have one revision.
   *
   * @return false if PD has not responded in time
   * @throws RefusedException if a recovery has discarded history since the position
   */
  private boolean isInSameEpoch(Checkpoint next, long deadlineNanos) throws InterruptedException {
    boolean endsCopy = !position.isCopied() && next.isCopied();
    if (!endsCopy && next.revision() - position.revision() < ClusterEpochs.REVISION_GAP / 2) {
      return true;
    }
    OracleClient oracle = client.base().placement().oracle();
    try {
      if (endsCopy || oracle.newestKnown().revision() < next.revision()) {
        oracle.current().get(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
      }
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throwIfFinal(e.getCause());
      return false;
    }
    long first = oracle.epoch().getFirstRevision();
    if (first > position.revision()) {
      throw new RefusedException(
          RefusalCode.COMPACTED,
          "a recovery of the cluster has lost data, and the changes up to revision "
              + position.revision() + " may no longer be true: make a new copy",
          first);
    }
    return true;
  }

  /** Declares that everything up to a checkpoint is processed. Its history may then be removed. */
  @Override
  public void commit(Checkpoint checkpoint) {
    barrier.advance(checkpoint.revision());
  }

  private Optional<ChangeBatch> copy(Bytes from, long deadlineNanos) throws InterruptedException {
    PageReader reader = pages;
    if (reader == null) {
      reader = client.pages(
          KeyRange.of(from, options.range().end()),
          RangeOptions.DEFAULT.at(position.revision()).withBelowCompacted());
      pages = reader;
    }
    while (true) {
      CompletableFuture<Optional<RangeResult>> pending = page == null ? reader.next() : page;
      page = pending;
      try {
        Optional<RangeResult> result =
            pending.get(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
        page = null;
        return Optional.of(copied(result.map(RangeResult::kvs).orElse(List.of())));
      } catch (TimeoutException e) {
        return Optional.empty();
      } catch (ExecutionException e) {
        page = null;
        throwIfFinal(e.getCause());
        if (deadlineNanos - System.nanoTime() < RETRY_PAUSE.toNanos()) {
          return Optional.empty();
        }
        TimeUnit.NANOSECONDS.sleep(RETRY_PAUSE.toNanos());
      }
    }
  }

  private ChangeBatch copied(List<KeyValue> kvs) {
    return new ChangeBatch(
        kvs,
        List.of(),
        kvs.isEmpty()
            ? Checkpoint.after(position.revision())
            : Checkpoint.copy(position.revision(), kvs.get(kvs.size() - 1).key().next()));
  }

  private Optional<ChangeBatch> follow(long deadlineNanos) throws InterruptedException {
    WatchSubscription running = watch;
    if (running == null) {
      long now = System.nanoTime();
      TimeUnit.NANOSECONDS.sleep(Math.min(nextWatchNanos - now, deadlineNanos - now));
      if (nextWatchNanos - now > Math.max(0, deadlineNanos - now)) {
        return Optional.empty();
      }
      running = client.watch(options.range(), watchOptions(), new Receiver(), PREFETCH);
      watch = running;
    }
    Signal signal =
        signals.poll(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
    if (signal == null) {
      return Optional.empty();
    }
    WatchUpdate update = signal.update();
    if (update == null) {
      onWatchEnded(signal);
      return Optional.empty();
    }
    endedWatches = 0;
    running.request().accept(1);
    return Optional.of(new ChangeBatch(
        List.of(),
        update.events(),
        new Checkpoint(update.revision(), Optional.empty(), update.nextSub())));
  }

  /** Schedules the next watch. A final signal stays in the queue, so that each poll throws it. */
  private void onWatchEnded(Signal signal) {
    signals.add(signal);
    throwIfFinal(signal.end());
    signals.clear();
    watch = null;
    long pause =
        Outage.BACKOFF.delayMillis(++endedWatches, ThreadLocalRandom.current().nextDouble());
    nextWatchNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pause);
  }

  private WatchOptions watchOptions() {
    WatchOptions all = WatchOptions.DEFAULT
        .from(position.revision() + 1, position.nextSub())
        .withBelowCompacted()
        .withProgressEvery(options.progressEvery());
    WatchOptions sized = options.fragments() ? all.withFragments() : all;
    return options.previous() ? sized.withPrevious() : sized;
  }

  /** Logs a failure if a retry can help, and otherwise throws. */
  private void throwIfFinal(@Nullable Throwable failure) {
    if (!(failure instanceof QuorateException || failure instanceof PlacementException)) {
      throw new IllegalStateException("the change feed failed", failure);
    }
    if (!Outage.isTemporary(failure)) {
      throw (RuntimeException) failure;
    }
    failures.failed("cause=" + failure);
  }

  /**
   * Stops the feed. Its GC barrier remains for {@link ChangeFeedOptions#keepHistory}, so that a
   * later feed with the same name can continue.
   */
  @Override
  public void close() {
    stop();
    barrier.leave();
  }

  /** Stops the feed for good: the history after its checkpoint may be removed. */
  @Override
  public void end() {
    stop();
    barrier.close();
  }

  private void stop() {
    closed = true;
    WatchSubscription running = watch;
    if (running != null) {
      running.watch().close();
    }
  }

  private final class Receiver implements WatchListener {
    @Override
    public void onUpdate(WatchUpdate update) {
      // There is room: the watch delivers only what was requested.
      signals.add(new Signal(update, null));
    }

    @Override
    public void onEnd(Throwable cause) {
      signals.add(new Signal(null, cause));
    }
  }
}
