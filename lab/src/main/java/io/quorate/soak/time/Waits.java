package io.quorate.soak.time;

import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits by polling. Blocks the caller's thread. */
public final class Waits {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final Duration REQUEST_INTERVAL = Duration.ofMillis(100);

  private Waits() {}

  /** Waits for the whole time, also if the thread is unparked. */
  public static void pause(Duration time) {
    until(() -> false, time);
  }

  /** Waits for a condition that is cheap to check. Returns false after the timeout. */
  public static boolean until(BooleanSupplier condition, Duration timeout) {
    return poll(condition, timeout, POLL_INTERVAL);
  }

  /** Like {@link #until}, for a condition that sends requests. */
  public static boolean untilConfirmed(BooleanSupplier condition, Duration timeout) {
    return poll(condition, timeout, REQUEST_INTERVAL);
  }

  /** Repeats a request until it succeeds. Throws its last failure after the timeout. */
  public static <T> T retry(Supplier<T> request, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      try {
        return request.get();
      } catch (CompletionException e) {
        if (System.nanoTime() - deadline >= 0) {
          throw e;
        }
        pause(REQUEST_INTERVAL);
      }
    }
  }

  private static boolean poll(BooleanSupplier condition, Duration timeout, Duration interval) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      long left = deadline - System.nanoTime();
      if (left <= 0) {
        return false;
      }
      LockSupport.parkNanos(Math.min(left, interval.toNanos()));
    }
    return true;
  }
}
