package io.quorate.gateway.kv;

import io.quorate.client.UnavailableException;
import io.quorate.concurrent.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Repeats a get without a deadline that has timed out or was refused behind large values. These
 * pass a store with little memory one after the other, and etcd has no timeout for such a read. If
 * no large value has arrived lately, the failure has another cause, and is returned. Thread-safe.
 */
final class LargeValueRetries {
  private static final int LARGE_BYTES = 64 << 10;
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final LongSupplier clock;
  private final Executor afterPause;
  private volatile long arrivedNanos;

  LargeValueRetries() {
    this(
        System::nanoTime,
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, ForkJoinPool.commonPool()));
  }

  /**
   * @param afterPause starts the next attempt. An overloaded client would refuse an immediate one
   */
  LargeValueRetries(LongSupplier clock, Executor afterPause) {
    this.clock = clock;
    this.afterPause = afterPause;
    this.arrivedNanos = clock.getAsLong() - RECENT_NANOS;
  }

  /** Records the size of a get's response. */
  void onResponse(int bytes) {
    if (bytes >= LARGE_BYTES) {
      arrivedNanos = clock.getAsLong();
    }
  }

  <T> CompletableFuture<T> read(Supplier<CompletableFuture<T>> get, BooleanSupplier cancelled) {
    return read(get, cancelled, clock.getAsLong());
  }

  private <T> CompletableFuture<T> read(
      Supplier<CompletableFuture<T>> get, BooleanSupplier cancelled, long startNanos) {
    return get.get()
        .exceptionallyCompose(failure -> isRepeated(failure, startNanos)
            ? CompletableFuture.runAsync(() -> {}, afterPause)
                .thenCompose(paused -> cancelled.getAsBoolean()
                    ? CompletableFuture.failedFuture(failure)
                    : read(get, cancelled, startNanos))
            : CompletableFuture.failedFuture(failure));
  }

  private boolean isRepeated(Throwable failure, long startNanos) {
    long now = clock.getAsLong();
    return Futures.cause(failure) instanceof UnavailableException
        && now - arrivedNanos < RECENT_NANOS
        && now - startNanos < MAX_NANOS;
  }
}
