package io.quorate.gateway.http;

import java.time.Duration;

/**
 * Limits the running calls of a connection whose calls fail after a wait, as in a retry storm.
 * Other connections have no limit. Pure. Not thread-safe.
 */
final class CallWindow {
  static final int LIMIT_MIN = 16;

  /** An earlier failure is the request's own, and no sign of overload. */
  static final long LATE_NANOS = Duration.ofMillis(200).toNanos();

  private double limit = Double.POSITIVE_INFINITY;
  private int running;

  boolean isOpen() {
    return running < limit;
  }

  void onStarted() {
    running++;
  }

  /**
   * Halves the limit after a late failure, and raises it by one after as many successes as it
   * admits.
   */
  void onEnded(boolean succeeded, long tookNanos) {
    if (succeeded) {
      limit += 1 / limit;
    } else if (tookNanos >= LATE_NANOS && running > LIMIT_MIN) {
      limit = Math.max(LIMIT_MIN, Math.min(limit, running) / 2);
    }
    running--;
  }
}
