package io.quorate.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** Handles the results of futures. Stateless. */
public final class Futures {
  private Futures() {}

  /** Has no stack trace. */
  private static final class Wrapper extends CompletionException {
    Wrapper(Throwable cause) {
      super(cause.getMessage(), cause);
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }

  /**
   * Wraps a failure as a dependent future would, but without a stack trace. For failures that come in masses: under overload, their
   * traces cost more than the requests that succeed.
   */
  public static CompletionException wrapped(Throwable failure) {
    return new Wrapper(failure);
  }

  /** Like {@code whenComplete} without its result, which costs a stack trace for each failure. */
  public static <T> void onComplete(
      CompletableFuture<T> future, BiConsumer<? super T, ? super Throwable> action) {
    var unused = future.handle((value, failure) -> {
      action.accept(value, failure);
      return value;
    });
  }

  /** Returns the failure without the {@link CompletionException}s that dependent futures put around it. */
  public static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  /**
   * Returns a future with the same result that completes on the threads of an executor.
   *
   * @param unwrap turns a failure into the one that the caller sees
   */
  public static <T> CompletableFuture<T> publish(
      CompletableFuture<T> direct, Executor executor, UnaryOperator<Throwable> unwrap) {
    CompletableFuture<T> published = new CompletableFuture<>();
    onComplete(
        direct,
        (value, failure) -> executor.execute(() -> {
          if (failure == null) {
            published.complete(value);
          } else {
            published.completeExceptionally(unwrap.apply(failure));
          }
        }));
    return published;
  }
}
