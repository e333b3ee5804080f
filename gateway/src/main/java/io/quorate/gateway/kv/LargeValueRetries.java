package io.quorate.gateway.kv;

import io.quorate.client.UnavailableException;
import io.quorate.concurrent.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Repeats a get without a deadline that has timed out behind large values. These pass a store with little memory one after the other, and etcd
 * has no timeout for such a read. If no large value has arrived meanwhile, the timeout has another cause, and is returned. Thread-safe.
 */
final class LargeValueRetries {
  private static final int LARGE_BYTES = 64 << 10;
  private static final int MAX_ATTEMPTS = 12;

  private final AtomicLong arrived = new AtomicLong();

  /** Records the size of a get's response. */
  void onResponse(int bytes) {
    if (bytes >= LARGE_BYTES) {
      arrived.incrementAndGet();
    }
  }

  <T> CompletableFuture<T> read(Supplier<CompletableFuture<T>> get, BooleanSupplier cancelled) {
    return read(get, cancelled, 1);
  }

  private <T> CompletableFuture<T> read(
      Supplier<CompletableFuture<T>> get, BooleanSupplier cancelled, int attempt) {
    long before = arrived.get();
    return get.get()
        .exceptionallyCompose(failure -> Futures.cause(failure) instanceof UnavailableException
                && arrived.get() > before
                && attempt < MAX_ATTEMPTS
                && !cancelled.getAsBoolean()
            ? read(get, cancelled, attempt + 1)
            : CompletableFuture.failedFuture(failure));
  }
}
