package io.quorate.concurrent;

import java.util.ConcurrentModificationException;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the results of futures. Thread-safe. */
public final class Futures {
  private static final Logger LOG = LoggerFactory.getLogger(Futures.class);
  private static final RepeatedFailureLog DEFECTS =
      new RepeatedFailureLog("asynchronous task failed", LOG::error);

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
   * Wraps a failure as a dependent future would, but without a stack trace. For failures that come
   * in masses: under overload, their traces cost more than the requests that succeed.
   */
  public static CompletionException wrapped(Throwable failure) {
    return new Wrapper(failure);
  }

  /**
   * Logs the failure of a future for which no caller waits. A defect of the program is an error.
   * Any other failure, such as a timeout or a shutdown, is logged at debug level.
   */
  public static void ignore(CompletableFuture<?> future) {
    onComplete(future, (value, failure) -> {
      if (failure != null) {
        logIgnored(failure);
      }
    });
  }

  /** Logs a failure as {@link #ignore} does, for the futures of other libraries. */
  public static void logIgnored(Throwable failure) {
    Throwable cause = cause(failure);
    if (cause instanceof Error
        || cause instanceof NullPointerException
        || cause instanceof ClassCastException
        || cause instanceof IndexOutOfBoundsException
        || cause instanceof ArithmeticException
        || cause instanceof ConcurrentModificationException
        || cause instanceof NoSuchElementException) {
      DEFECTS.failed(cause);
    } else {
      LOG.debug("asynchronous task failed", cause);
    }
  }

  /**
   * Like {@code whenComplete} without its result, which costs a stack trace for each failure. The
   * action handles a failure of the future. A failure of the action is logged.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The dependent future cannot fail.
  public static <T> void onComplete(
      CompletableFuture<T> future, BiConsumer<? super T, ? super Throwable> action) {
    future.handle(logging(action));
  }

  /** Same, on the threads of an executor. The action is dropped if the executor rejects it. */
  public static <T> void onComplete(
      CompletableFuture<T> future,
      Executor executor,
      BiConsumer<? super T, ? super Throwable> action) {
    ignore(future.handleAsync(logging(action), executor));
  }

  private static <T> BiFunction<T, Throwable, Boolean> logging(
      BiConsumer<? super T, ? super Throwable> action) {
    return (value, failure) -> {
      try {
        action.accept(value, failure);
      } catch (RuntimeException | Error e) {
        logIgnored(e);
      }
      return true;
    };
  }

  /** Runs a task once after a delay, and logs its failure, which the executor would only record. */
  @SuppressWarnings("FutureReturnValueIgnored") // The scheduled task cannot fail.
  public static void schedule(
      ScheduledExecutorService executor, Runnable task, long delay, TimeUnit unit) {
    executor.schedule(
        () -> {
          try {
            task.run();
          } catch (RuntimeException | Error e) {
            logIgnored(e);
          }
        },
        delay,
        unit);
  }

  /**
   * Returns the failure without the {@link CompletionException}s that dependent futures put around
   * it.
   */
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
