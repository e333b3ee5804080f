package io.quorate.gateway.large;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the rate at which a process reads, or sends, large responses. At full speed they take all processors of a small
 * machine from other requests. Thread-safe.
 */
public final class Throttle {
  private static final long BYTES_PER_SECOND =
      (24L << 20) * Runtime.getRuntime().availableProcessors();

  /** Time at which the bytes so far are paid for. */
  private final AtomicLong paidAt = new AtomicLong(System.nanoTime());

  /** Counts bytes, and returns a future that completes when the next ones may follow. */
  public CompletableFuture<Void> after(long bytes) {
    long now = System.nanoTime();
    long cost = bytes * TimeUnit.SECONDS.toNanos(1) / BYTES_PER_SECOND;
    // The work on these bytes has already taken a part of their time.
    long wait = paidAt.updateAndGet(paid -> paid + cost - now < 0 ? now : paid + cost) - now;
    return wait == 0
        ? CompletableFuture.allOf()
        : CompletableFuture.runAsync(
            () -> {}, CompletableFuture.delayedExecutor(wait, TimeUnit.NANOSECONDS, Runnable::run));
  }
}
