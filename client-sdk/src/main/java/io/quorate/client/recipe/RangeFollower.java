package io.quorate.client.recipe;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.BaseClient;
import io.quorate.client.ClientClosedException;
import io.quorate.client.KvClient;
import io.quorate.client.call.CallResults;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps local state current with a range: loads it, and then passes each change once. After a
 * temporary failure it resumes the watch, and after a compaction it loads again. Thread-safe.
 */
final class RangeFollower {
  private static final Logger LOG = LoggerFactory.getLogger(RangeFollower.class);

  /** The local state. Called one call at a time. An exception ends the follower. */
  interface State {
    /** Replaces the state by a read of the range, and returns the revision of that read. */
    CompletableFuture<Long> load();

    void apply(WatchUpdate update);

    /** Called after a load or a complete revision, when the waits for it have ended. */
    void onAdvanced();

    /** The follower has failed. Not called by {@link #close}. */
    void onEnd(Throwable cause);
  }

  private final KvClient client;
  private final KeyRange range;
  private final State state;
  private final WatchRetry retry;

  @GuardedBy("this")
  private final TreeMap<Long, CompletableFuture<Long>> awaited = new TreeMap<>();

  /** The state contains all changes up to it; -1 before the first load. */
  @GuardedBy("this")
  private long revision = -1;

  /** Where the next watch starts. After a fragment, that is inside a revision. */
  private volatile WatchOptions position = WatchOptions.DEFAULT;

  private volatile @Nullable Watch watch;
  private volatile @Nullable Throwable cause;

  RangeFollower(KvClient client, KeyRange range, State state) {
    this.client = client;
    this.range = range;
    this.state = state;
    this.retry = new WatchRetry(client, range);
  }

  /** Returns why the follower has ended. */
  Optional<Throwable> cause() {
    return Optional.ofNullable(cause);
  }

  /** See {@link WatchRetry#lastingFailure}. */
  Optional<Throwable> lastingFailure() {
    return retry.lastingFailure();
  }

  /**
   * Waits until the state contains every write that was acknowledged before this call.
   *
   * @param wanted whether to retry after a temporary failure
   */
  CompletableFuture<Long> sync(BooleanSupplier wanted) {
    return IdempotentRetry.retryWhileTemporary(
            client, client::snapshot, () -> cause == null && wanted.getAsBoolean())
        .thenCompose(now -> await(now.revision()));
  }

  /** Waits until the state contains every write up to a revision. Fails when the follower ends. */
  CompletableFuture<Long> await(long wanted) {
    CompletableFuture<Long> reached;
    synchronized (this) {
      Throwable ended = cause;
      if (ended != null) {
        return CompletableFuture.failedFuture(ended);
      }
      if (revision >= wanted) {
        return CompletableFuture.completedFuture(revision);
      }
      reached = awaited.computeIfAbsent(wanted, at -> new CompletableFuture<>());
    }
    requestProgress();
    return CallResults.isolated(reached, BaseClient.callbacks(client));
  }

  private void requestProgress() {
    Watch open = watch;
    long wanted = lastAwaited();
    if (open != null && wanted > 0) {
      open.requestProgress(wanted);
    }
  }

  private synchronized long lastAwaited() {
    return awaited.isEmpty() ? 0 : awaited.lastKey();
  }

  /** Loads the state, and then follows the range. */
  void load() {
    if (cause != null) {
      return;
    }
    Futures.onComplete(IdempotentRetry.start(state::load), (at, failure) -> {
      if (failure != null) {
        recover(Futures.cause(failure), this::load);
        return;
      }
      try {
        position = WatchOptions.DEFAULT.from(at + 1);
        advance(at);
        follow();
      } catch (RuntimeException | Error e) {
        fail(e);
      }
    });
  }

  private void follow() {
    if (cause != null) {
      return;
    }
    Watch opened = client.watch(range, position, new WatchListener() {
      @Override
      public void onUpdate(WatchUpdate update) {
        take(update);
      }

      @Override
      public void onEnd(Throwable reason) {
        recover(reason, RangeFollower.this::follow);
      }
    });
    watch = opened;
    if (cause != null) {
      opened.close();
    } else if (retry.isRetrying() || lastAwaited() > 0) {
      // Only an update proves that a resumed watch works.
      opened.requestProgress();
    }
  }

  private void take(WatchUpdate update) {
    state.apply(update);
    position = WatchOptions.DEFAULT.from(update.revision() + 1, update.nextSub());
    if (!update.isFragment()) {
      advance(update.revision());
    }
    if (update.isProgress() && lastAwaited() > 0) {
      IdempotentRetry.pause(client, IdempotentRetry.PAUSE_MILLIS).execute(this::requestProgress);
    }
  }

  private void advance(long to) {
    List<CompletableFuture<Long>> reached;
    synchronized (this) {
      if (cause != null) {
        return;
      }
      revision = Math.max(revision, to);
      Map<Long, CompletableFuture<Long>> due = awaited.headMap(to, true);
      reached = List.copyOf(due.values());
      due.clear();
    }
    retry.onSuccess();
    reached.forEach(each -> each.complete(to));
    state.onAdvanced();
  }

  private void recover(Throwable reason, Runnable failedStep) {
    if (!retry.schedule(reason, WatchRetry.isCompacted(reason) ? this::load : failedStep)) {
      fail(reason);
    }
  }

  /** Ends the follower, logs the reason, and reports it to the state. */
  void fail(Throwable reason) {
    if (close(reason)) {
      if (!(reason instanceof ClientClosedException)) {
        LOG.warn("range={} is no longer followed; reads of its local copy fail", range, reason);
      }
      state.onEnd(reason);
    }
  }

  /** Ends the follower and fails all waits. Returns false if it had ended before. */
  boolean close(Throwable reason) {
    List<CompletableFuture<Long>> failed;
    synchronized (this) {
      if (cause != null) {
        return false;
      }
      cause = reason;
      failed = List.copyOf(awaited.values());
      awaited.clear();
    }
    Watch open = watch;
    if (open != null) {
      open.close();
    }
    failed.forEach(each -> each.completeExceptionally(reason));
    return true;
  }
}
