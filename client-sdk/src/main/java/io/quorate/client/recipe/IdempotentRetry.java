package io.quorate.client.recipe;

import io.quorate.client.BaseClient;
import io.quorate.client.ClientClosedException;
import io.quorate.client.KvClient;
import io.quorate.client.RefusedException;
import io.quorate.client.changes.Outage;
import io.quorate.client.lease.LeaseLoss;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.model.Bytes;
import io.quorate.proto.RefusalCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Retries idempotent requests until they succeed or fail permanently. Thread-safe, never blocks.
 */
final class IdempotentRetry {
  /** Delay between two attempts. Each attempt has already used its own deadline. */
  static final long PAUSE_MILLIS = 100;

  private static final RepeatedFailureLog FAILURES = new RepeatedFailureLog(
      "request of a recipe failed, retrying", LoggerFactory.getLogger(IdempotentRetry.class)::warn);

  private IdempotentRetry() {}

  /**
   * Retries a request while its errors are temporary.
   *
   * @param client its callback threads run the retries
   * @param requestFactory sends the request; must be idempotent
   * @param wanted checked before each retry; if false, the last error is returned
   */
  static <T> CompletableFuture<T> retryWhileTemporary(
      KvClient client, Supplier<CompletableFuture<T>> requestFactory, BooleanSupplier wanted) {
    return start(requestFactory).exceptionallyCompose(failure -> {
      if (!Outage.isTemporary(failure) || !wanted.getAsBoolean()) {
        return CompletableFuture.failedFuture(Futures.cause(failure));
      }
      FAILURES.failed("cause=" + Futures.cause(failure));
      return later(client, () -> retryWhileTemporary(client, requestFactory, wanted));
    });
  }

  /** Sends a request. An exception of a client's wrapper becomes the failure of the future. */
  static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> request) {
    return CompletableFuture.completedFuture(request).thenCompose(Supplier::get);
  }

  private static <T> CompletableFuture<T> later(
      KvClient client, Supplier<CompletableFuture<T>> step) {
    return new CompletableFuture<Void>()
        .completeOnTimeout(null, PAUSE_MILLIS, TimeUnit.MILLISECONDS)
        .thenComposeAsync(now -> step.get(), BaseClient.callbacks(client));
  }

  /** Returns an executor that runs tasks on the client's callback threads after a delay. */
  static Executor pause(KvClient client, long millis) {
    return CompletableFuture.delayedExecutor(
        millis, TimeUnit.MILLISECONDS, BaseClient.callbacks(client));
  }

  /**
   * Returns the exception for an ownership that was lost with its session. If the session ended
   * because the client was closed, it says so.
   */
  static RuntimeException lost(KvClient client, LeaseLoss why, Bytes key) {
    return why == LeaseLoss.CLOSED && client.base().isClosed()
        ? new ClientClosedException("the client was closed")
        : new LostException(Loss.of(why), key);
  }

  /**
   * Converts an error of a request that uses a session: a missing lease means that the session was
   * lost.
   */
  static Throwable ofSession(Throwable failure, Bytes key) {
    Throwable cause = Futures.cause(failure);
    return cause instanceof RefusedException refused
            && refused.code() == RefusalCode.LEASE_NOT_FOUND
        ? new LostException(Loss.LEASE_GONE, key)
        : cause;
  }
}
