package io.quorate.client.recipe;

import io.quorate.client.Timeouts;
import io.quorate.concurrent.Futures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future for a place in a queue. A {@code get} that is interrupted or times out cancels it, since
 * its caller would never use a later result. Thread-safe.
 */
/*
 * If the result arrives at the same moment, get returns it and sets the thread's interrupt flag again. Otherwise a lock
 * could be held without an owner.
 */
final class CancellingFuture<T> extends CompletableFuture<T> {
  @Override
  public T get() throws InterruptedException, ExecutionException {
    try {
      return super.get();
    } catch (InterruptedException interrupted) {
      if (cancel(false) || isCancelled()) {
        throw interrupted;
      }
      Thread.currentThread().interrupt();
      return super.get();
    }
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      return super.get(timeout, unit);
    } catch (TimeoutException late) {
      if (cancel(false) || isCancelled()) {
        throw late;
      }
      return super.get();
    } catch (InterruptedException interrupted) {
      if (cancel(false) || isCancelled()) {
        throw interrupted;
      }
      Thread.currentThread().interrupt();
      return super.get();
    }
  }

  /**
   * Waits for the result. Throws the unwrapped exception of a failed future.
   *
   * @return empty after the timeout; the future is then cancelled
   */
  Optional<T> await(Duration timeout) throws InterruptedException {
    try {
      return Optional.of(get(Timeouts.limited(timeout).toNanos(), TimeUnit.NANOSECONDS));
    } catch (TimeoutException late) {
      return Optional.empty();
    } catch (ExecutionException failed) {
      Throwable cause = Futures.cause(failed.getCause() == null ? failed : failed.getCause());
      if (cause instanceof RuntimeException known) {
        throw known;
      }
      throw new IllegalStateException(cause);
    }
  }
}
