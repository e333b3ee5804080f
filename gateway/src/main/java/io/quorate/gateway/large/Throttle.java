package io.quorate.gateway.large;

import io.quorate.concurrent.TokenBucket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Limits the rate at which a process reads, or sends, large responses. At full speed they take all
 * processors of a small machine from other requests. Thread-safe.
 */
public final class Throttle {
  private static final long BYTES_PER_SECOND =
      (24L << 20) * Runtime.getRuntime().availableProcessors();

  private final TokenBucket rate = TokenBucket.pacing(BYTES_PER_SECOND);

  /** Counts bytes, and returns a future that completes when the next ones may follow. */
  public CompletableFuture<Void> after(long bytes) {
    long wait = rate.reserve(bytes, System.nanoTime());
    return wait == 0
        ? CompletableFuture.allOf()
        : CompletableFuture.runAsync(
            () -> {}, CompletableFuture.delayedExecutor(wait, TimeUnit.NANOSECONDS, Runnable::run));
  }
}
