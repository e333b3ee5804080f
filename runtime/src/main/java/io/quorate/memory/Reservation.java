package io.quorate.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The memory that one call holds in a pool. A call that cannot get more drops what it has read, and
 * waits with nothing. So no call waits for another one that waits. Thread-safe; never blocks.
 *
 * @hidden
 */
@Internal
public final class Reservation implements AutoCloseable {
  private static final MemoryPool UNLIMITED = MemoryPool.unlimited("responses");

  private final MemoryPool pool;

  @GuardedBy("this")
  private long held;

  @GuardedBy("this")
  private boolean closed;

  /** Creates an empty reservation. */
  public Reservation(MemoryPool pool) {
    this.pool = pool;
  }

  /** Creates a reservation that gets any size. */
  public static Reservation unlimited() {
    return new Reservation(UNLIMITED);
  }

  /** Returns the largest size that can ever be held. */
  public long largest() {
    return pool.largest();
  }

  /**
   * Raises the reservation to this size if that is free now. One that holds nothing does not pass
   * those that wait.
   */
  public boolean tryHold(long bytes) {
    long more;
    boolean grows;
    synchronized (this) {
      more = bytes - held;
      grows = held > 0;
    }
    if (more <= 0) {
      return true;
    }
    if (!pool.tryTake(more, grows)) {
      return false;
    }
    keep(more);
    return true;
  }

  /**
   * Releases what is held, and waits for this size.
   *
   * @return completes on the thread that released the memory; fails as
   *     {@link MemoryPool#reserve(long)} does
   */
  public CompletableFuture<Void> await(long bytes, Duration timeout) {
    release();
    return pool.reserve(bytes, timeout).thenRun(() -> keep(bytes));
  }

  private void keep(long bytes) {
    synchronized (this) {
      if (!closed) {
        held += bytes;
        return;
      }
    }
    pool.release(bytes);
  }

  /** Releases what is held. */
  public void release() {
    long bytes;
    synchronized (this) {
      bytes = held;
      held = 0;
    }
    if (bytes > 0) {
      pool.release(bytes);
    }
  }

  /** Releases what is held, and what is granted later. Idempotent. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      if (held == 0) {
        return;
      }
    }
    release();
  }
}
