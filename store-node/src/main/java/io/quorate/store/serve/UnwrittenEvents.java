package io.quorate.store.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.Futures;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.UnreadResponseTimeout;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the events that the connection of one {@link WatchStream} has not written. While those of
 * all streams fill their pool, no stream takes further events. So the pool is exceeded by at most
 * one message for each watch thread. Thread-safe.
 */
final class UnwrittenEvents {
  private final MemoryPool pool;
  private final Duration maxWait;
  private final BooleanSupplier written;
  private final Runnable disconnect;
  private final Runnable wake;
  private final AtomicBoolean waiting = new AtomicBoolean();

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private @Nullable UnreadResponseTimeout unread;

  @GuardedBy("this")
  private boolean closed;

  /**
   * @param written returns whether the transport has written all but a few KiB
   * @param wake called when there may be room again; must not block
   */
  UnwrittenEvents(
      RequestMemory memory, BooleanSupplier written, Runnable disconnect, Runnable wake) {
    this.pool = memory.pool(RequestMemory.State.WATCH_MESSAGES);
    this.maxWait = memory.maxWait();
    this.written = written;
    this.disconnect = disconnect;
    this.wake = wake;
  }

  /** Returns whether the stream may take events. Otherwise it is woken later. */
  boolean hasCapacity() {
    if (!pool.isFull()) {
      return true;
    }
    if (waiting.compareAndSet(false, true)) {
      Futures.onComplete(pool.reserve(1), (granted, failure) -> {
        waiting.set(false);
        if (failure == null) {
          pool.release(1);
          wake.run();
        } else {
          // A wait that fails at once must not become a busy loop.
          CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS).execute(wake);
        }
      });
    }
    return false;
  }

  /** Called after a message was passed to the transport. */
  void onSent(long messageBytes) {
    if (written.getAsBoolean()) {
      return;
    }
    synchronized (this) {
      if (closed) {
        return;
      }
      bytes += messageBytes;
      pool.add(messageBytes);
      if (unread == null) {
        unread = UnreadResponseTimeout.start(messageBytes, maxWait, pool::isContended, disconnect);
      }
    }
    releaseIfWritten();
  }

  void releaseIfWritten() {
    if (written.getAsBoolean()) {
      release();
    }
  }

  void close() {
    synchronized (this) {
      closed = true;
    }
    release();
  }

  private void release() {
    long held;
    synchronized (this) {
      held = bytes;
      bytes = 0;
      if (unread != null) {
        unread.close();
        unread = null;
      }
    }
    pool.release(held);
  }
}
