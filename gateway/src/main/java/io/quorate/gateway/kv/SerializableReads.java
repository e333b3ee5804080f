package io.quorate.gateway.kv;

import io.quorate.client.RangeResult;
import io.quorate.client.UnavailableException;
import io.quorate.concurrent.Futures;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Decides whether the state of a replica may answer a {@code serializable} range. Normally it must
 * be as new as everything that the endpoint has returned, or the leaders are read. While they do
 * not respond, it suffices that it has every change of its own keys that the endpoint has returned.
 * Owned by a gateway. Thread-safe.
 */
final class SerializableReads {
  private final ReturnedRevisions returned;
  private final Duration leaderTimeout;

  /** Set while a read of the leaders is overdue. Further reads then do not wait for them. */
  private final AtomicBoolean overdue = new AtomicBoolean();

  SerializableReads(ReturnedRevisions returned, Duration leaderTimeout) {
    this.returned = returned;
    this.leaderTimeout = leaderTimeout;
  }

  CompletableFuture<RangeResult> read(
      KeyRange keys,
      Supplier<CompletableFuture<RangeResult>> fromReplicas,
      Supplier<CompletableFuture<RangeResult>> fromLeaders) {
    long least = returned.newest();
    return fromReplicas.get().thenCompose(stale -> {
      if (stale.revision() >= least
          || (overdue.get() && !returned.hasChangeAfter(keys, stale.revision()))) {
        return CompletableFuture.completedFuture(stale);
      }
      CompletableFuture<RangeResult> current = fromLeaders.get();
      return current
          .copy()
          .orTimeout(leaderTimeout.toNanos(), TimeUnit.NANOSECONDS)
          .exceptionallyCompose(failure -> {
            Throwable cause = Futures.cause(failure);
            if (!(cause instanceof TimeoutException || cause instanceof UnavailableException)
                || returned.hasChangeAfter(keys, stale.revision())) {
              return current;
            }
            if (overdue.compareAndSet(false, true)) {
              Futures.onComplete(current, (late, failed) -> overdue.set(false));
            }
            return CompletableFuture.completedFuture(stale);
          });
    });
  }
}
