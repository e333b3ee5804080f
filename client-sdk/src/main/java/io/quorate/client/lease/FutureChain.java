package io.quorate.client.lease;

import io.quorate.concurrent.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Continues a future after success or failure. Stateless. */
final class FutureChain {
  private FutureChain() {}

  /**
   * Runs one function on success and the other on failure. A failure of their results is passed on.
   */
  static <A, B> CompletableFuture<B> of(
      CompletableFuture<A> first,
      Function<A, CompletableFuture<B>> success,
      Function<Throwable, CompletableFuture<B>> failure) {
    CompletableFuture<B> result = new CompletableFuture<>();
    Futures.onComplete(first, (value, problem) -> {
      CompletableFuture<B> next;
      try {
        next = problem == null ? success.apply(value) : failure.apply(Futures.cause(problem));
      } catch (RuntimeException e) {
        // Report the exception to the caller that waits, not to the thread that completed the first
        // future.
        result.completeExceptionally(e);
        return;
      }
      Futures.onComplete(next, (end, cause) -> {
        if (cause == null) {
          result.complete(end);
        } else {
          result.completeExceptionally(Futures.cause(cause));
        }
      });
    });
    return result;
  }
}
