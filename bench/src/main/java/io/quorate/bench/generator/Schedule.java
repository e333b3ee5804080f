package io.quorate.bench.generator;

import io.quorate.concurrent.TokenBucket;
import java.time.Duration;

/**
 * Decides when each request of a load is due. Times are nanoseconds since the start of the load.
 */
@FunctionalInterface
public interface Schedule {
  /** The due time that ends a load. */
  long END = Long.MAX_VALUE;

  /** Sends a request whenever the generator has room for one. */
  Schedule UNPACED = (number, now) -> now;

  /** Called once for each request, when the generator has room for it. Numbers start at 0. */
  long due(long number, long now);

  /** Returns an open loop: a delay does not move the later requests. */
  static Schedule atRate(double perSecond) {
    return (number, now) -> (long) (number * 1e9 / perSecond);
  }

  /**
   * Returns a schedule for one load that makes up for at most 100 ms of a delay, so that no flood
   * follows a stall.
   */
  static Schedule atMost(double perSecond) {
    TokenBucket rate = new TokenBucket(perSecond, perSecond / 10);
    return (number, now) -> now + rate.reserve(1, now);
  }

  /** Returns this schedule, which ends after a number of requests. */
  default Schedule limit(long requests) {
    return (number, now) -> number < requests ? due(number, now) : END;
  }

  /** Returns this schedule, which ends after a time even if requests are overdue. */
  default Schedule limit(Duration time) {
    long end = time.toNanos();
    return (number, now) -> {
      long due = due(number, now);
      return Math.max(due, now) < end ? due : END;
    };
  }
}
