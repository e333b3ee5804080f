package io.quorate.placement.schedule;

import java.time.Duration;

/**
 * A time in which a store that was too slow for a transfer receives no leaders. Afterwards its
 * share of them grows from 0 to 1. Immutable. Times are nanoseconds of one monotonic clock.
 *
 * @param nanos length of the pause
 * @param until its end
 */
record LeaderPause(long nanos, long until) {
  static final long FIRST_NANOS = Duration.ofSeconds(10).toNanos();
  static final long RAMP_NANOS = Duration.ofSeconds(20).toNanos();
  private static final long LONGEST_NANOS = Duration.ofMinutes(5).toNanos();

  static LeaderPause first(long now) {
    return new LeaderPause(FIRST_NANOS, now + FIRST_NANOS);
  }

  boolean isOver(long now) {
    return now - until >= 0;
  }

  /** Returns whether the store has had its full share for long enough to start afresh. */
  boolean isForgotten(long now) {
    return now - until >= 2 * RAMP_NANOS;
  }

  /**
   * Returns the pause after a further failure. It doubles if this one was too short, and otherwise
   * begins again.
   */
  LeaderPause afterFailure(long now) {
    if (isForgotten(now)) {
      return first(now);
    }
    long next = isOver(now) ? Math.min(LONGEST_NANOS, 2 * nanos) : nanos;
    return new LeaderPause(next, now + next);
  }

  /** Returns the store's share of the mean number of leaders, from 0 to 1. */
  double share(long now) {
    return Math.max(0, Math.min(1, (double) (now - until) / RAMP_NANOS));
  }
}
