package io.quorate.client.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the updates of one watch to its listener, one at a time and within its demand. Owned by
 * the watch. Updates are added on the watch's loop and delivered on the executor.
 */
final class Delivery {
  private record Item(WatchUpdate update, long bytes) {}

  private final Executor callbacks;
  private final WatchListener listener;
  private final Runnable onCapacity;
  private final AtomicInteger wakes = new AtomicInteger();

  // Guarded by this.
  @GuardedBy("this")
  private final ArrayDeque<Item> queue = new ArrayDeque<>(1);

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private long demand;

  @GuardedBy("this")
  private boolean ended;

  @GuardedBy("this")
  private boolean endDelivered;

  @GuardedBy("this")
  private @Nullable Throwable cause;

  @GuardedBy("this")
  private long added;

  private volatile long delivered;

  /**
   * @param demand initial demand in updates
   * @param onCapacity called after each delivered update
   */
  Delivery(Executor callbacks, WatchListener listener, long demand, Runnable onCapacity) {
    this.callbacks = callbacks;
    this.listener = listener;
    this.demand = demand;
    this.onCapacity = onCapacity;
  }

  /** Returns the size of the undelivered updates in bytes. */
  synchronized long bytes() {
    return bytes;
  }

  /** Returns the revision up to which all events were delivered. */
  long delivered() {
    return delivered;
  }

  /** Returns the revision up to which all events were delivered or are queued. */
  synchronized long added() {
    return added;
  }

  synchronized void begin(long revision) {
    added = revision;
    delivered = revision;
  }

  synchronized void add(WatchUpdate update, long size) {
    if (!ended) {
      Item last = queue.peekLast();
      if (update.isProgress() && last != null && last.update().isProgress()) {
        bytes -= queue.removeLast().bytes();
      }
      queue.add(new Item(update, size));
      added = Math.max(added, update.revision());
      bytes += size;
      wake();
    }
  }

  synchronized void request(long updates) {
    demand = demand + updates < 0 ? Long.MAX_VALUE : demand + updates;
    if (!queue.isEmpty()) {
      wake();
    }
  }

  /**
   * Ends the delivery.
   *
   * @param reason passed to the listener after the queued updates; null drops the queued updates
   *     and does not notify the listener
   */
  synchronized void end(@Nullable Throwable reason) {
    if (!ended) {
      ended = true;
      cause = reason;
      endDelivered = reason == null;
    }
    if (reason == null) {
      endDelivered = true;
      queue.clear();
      bytes = 0;
    } else {
      wake();
    }
  }

  @GuardedBy("this")
  private void wake() {
    if (wakes.getAndIncrement() == 0) {
      try {
        callbacks.execute(this::deliver);
      } catch (RejectedExecutionException e) {
        // The client and its callback threads were closed.
        queue.clear();
      }
    }
  }

  private void deliver() {
    int seen;
    do {
      seen = wakes.get();
      while (deliverOne()) {
        onCapacity.run();
      }
      Throwable reason = finalUpdate();
      if (reason != null) {
        listener.onEnd(reason);
      }
    } while (wakes.addAndGet(-seen) != 0);
  }

  private synchronized @Nullable Throwable finalUpdate() {
    if (ended && !endDelivered && queue.isEmpty()) {
      endDelivered = true;
      return cause;
    }
    return null;
  }

  private boolean deliverOne() {
    Item item;
    synchronized (this) {
      if (demand == 0 || queue.isEmpty()) {
        return false;
      }
      item = queue.remove();
      bytes -= item.bytes();
      demand -= demand == Long.MAX_VALUE ? 0 : 1;
    }
    try {
      listener.onUpdate(item.update());
    } catch (RuntimeException | Error e) {
      // The listener has not processed this update. To continue would lose it.
      synchronized (this) {
        queue.clear();
        bytes = 0;
        cause = e;
        endDelivered = false;
        ended = true;
      }
      return true;
    }
    delivered = Math.max(delivered, item.update().revision());
    return true;
  }

  /** Returns the exception that the listener threw; null if there was none. */
  synchronized @Nullable Throwable failure() {
    return ended ? cause : null;
  }
}
