package io.quorate.console.api;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Collects the events of a watch for one request. Thread-safe. */
final class EventCollector implements WatchListener {
  private final int limit;
  private final long upTo;
  private final boolean dropsOldest;

  @GuardedBy("this")
  private final Deque<WatchEvent> events = new ArrayDeque<>();

  private final CompletableFuture<Long> done = new CompletableFuture<>();

  @GuardedBy("this")
  private long reached;

  @GuardedBy("this")
  private boolean dropped;

  @GuardedBy("this")
  private boolean finished;

  private EventCollector(int limit, long upTo, boolean dropsOldest) {
    this.limit = limit;
    this.upTo = upTo;
    this.dropsOldest = dropsOldest;
  }

  /** Keeps the newest events up to a revision, and is done there. */
  static EventCollector newest(int limit, long upTo) {
    return new EventCollector(limit, upTo, /* dropsOldest= */ true);
  }

  /** Is done at the first update with events. */
  static EventCollector next() {
    return new EventCollector(Integer.MAX_VALUE, 0, /* dropsOldest= */ false);
  }

  @Override
  public synchronized void onUpdate(WatchUpdate update) {
    if (finished || done.isDone()) {
      return;
    }
    for (WatchEvent event : update.events()) {
      if (!dropsOldest || event.revision() <= upTo) {
        events.add(event);
      }
      if (events.size() > limit) {
        events.remove();
        dropped = true;
      }
    }
    reached = Math.max(reached, update.revision());
    if (dropsOldest ? reached >= upTo : !update.isProgress()) {
      done.complete(reached);
    }
  }

  @Override
  public void onEnd(Throwable cause) {
    done.completeExceptionally(cause);
  }

  /** Waits until it is done; false if it takes longer than that. */
  boolean await(Duration timeout) {
    try {
      done.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw new CompletionException(Futures.cause(e.getCause() == null ? e : e.getCause()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * What was collected.
   *
   * @param reached up to where nothing is missing
   * @param complete whether no event was dropped
   */
  record Collected(List<WatchEvent> events, long reached, boolean complete) {}

  /** Ends the collection: what comes later is left to the next watch. */
  synchronized Collected finish() {
    finished = true;
    return new Collected(List.copyOf(events), reached, !dropped);
  }
}
