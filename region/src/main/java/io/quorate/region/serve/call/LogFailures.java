package io.quorate.region.serve.call;

import io.quorate.concurrent.Futures;
import io.quorate.raft.LogException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Interprets failures of log operations. Stateless. */
public final class LogFailures {
  private LogFailures() {}

  /** Returns whether the operation may still take effect. */
  public static boolean isUnknown(@Nullable Throwable failure) {
    return failure != null && unwrap(failure).kind() == LogException.Kind.INDETERMINATE;
  }

  /**
   * Completes the second future like the first one, with an unwrapped {@link LogException} on
   * failure.
   */
  public static <T> void pass(CompletableFuture<T> from, CompletableFuture<T> to) {
    Futures.onComplete(from, (value, failure) -> {
      if (failure == null) {
        to.complete(value);
      } else {
        to.completeExceptionally(unwrap(failure));
      }
    });
  }

  /** Returns the log's own exception. Any other failure counts as an unknown outcome. */
  public static LogException unwrap(@Nullable Throwable failure) {
    Throwable cause = failure == null ? null : Futures.cause(failure);
    return cause instanceof LogException known
        ? known
        : new LogException(LogException.Kind.INDETERMINATE, String.valueOf(cause));
  }
}
