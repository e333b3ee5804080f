package io.quorate.client.call;

import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateException;
import io.quorate.client.UnavailableException;
import io.quorate.client.placement.PlacementException;
import io.quorate.concurrent.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts the result of a future to the result or exception that a caller receives. Stateless. */
public final class CallResults {
  private CallResults() {}

  /** Waits for the future. Throws its exception with the stack trace of the waiting thread. */
  public static <T> T await(CompletableFuture<T> direct, boolean writes) {
    try {
      return direct.get();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw writes
          ? new OutcomeUnknownException("interrupted while waiting for a write").rethrown()
          : new UnavailableException("interrupted while waiting for a read").rethrown();
    } catch (ExecutionException failed) {
      Throwable cause = unwrap(failed);
      if (cause instanceof QuorateException known) {
        throw known.rethrown();
      }
      throw cause instanceof RuntimeException other ? other : new IllegalStateException(cause);
    }
  }

  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure;
    while ((cause instanceof CompletionException || cause instanceof ExecutionException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (!(cause instanceof PlacementException placement)) {
      return cause;
    }
    // Requests only read from PD, so a lost response of it leaves nothing unknown.
    return placement.isOutcomeUnknown()
        ? new UnavailableException(String.valueOf(placement.getMessage()))
        : QuorateException.of(placement);
  }

  /**
   * Converts the result of a future. Unlike {@code thenApply}, it passes a failure on without a
   * wrapper, and a cancellation back.
   */
  public static <T, U extends @Nullable Object> CompletableFuture<U> map(
      CompletableFuture<T> future, Function<? super T, ? extends U> convert) {
    return map(future, convert, late -> {});
  }

  /**
   * Same, for a result that must be closed.
   *
   * @param discard receives the result if the caller has cancelled or completed the returned future
   */
  public static <T, U extends @Nullable Object> CompletableFuture<U> map(
      CompletableFuture<T> future,
      Function<? super T, ? extends U> convert,
      Consumer<? super T> discard) {
    CompletableFuture<U> mapped = new CompletableFuture<>();
    Futures.onComplete(future, (value, failure) -> {
      if (failure != null) {
        mapped.completeExceptionally(Futures.cause(failure));
        return;
      }
      try {
        if (mapped.complete(convert.apply(value))) {
          return;
        }
      } catch (RuntimeException | Error e) {
        mapped.completeExceptionally(Futures.cause(e));
      }
      discard.accept(value);
    });
    return cancelling(future, mapped);
  }

  /**
   * Returns one caller's copy of a future that others share. It completes in a task of its own, so
   * its dependents delay neither the other copies nor the thread that completes the original.
   */
  public static <T> CompletableFuture<T> isolated(CompletableFuture<T> shared, Executor callbacks) {
    return shared.isDone() ? shared.copy() : Futures.publish(shared, callbacks, Futures::cause);
  }

  /** Returns a dependent future, whose early end by its caller cancels its source. */
  public static <U> CompletableFuture<U> cancelling(
      CompletableFuture<?> source, CompletableFuture<U> dependent) {
    Futures.onComplete(dependent, (value, failure) -> {
      // Even a cancellation without effect would create a stack trace.
      if (!source.isDone()) {
        source.cancel(false);
      }
    });
    return dependent;
  }
}
