package io.quorate.region.merge;

import java.time.Duration;

/**
 * Limits for the time in which a merge may block a region.
 *
 * @param timeout time after which the left region's leader aborts a merge if not all replicas of
 *     the right region are frozen
 * @param queryEvery interval at which stores without a response are asked again
 */
public record MergeLimits(Duration timeout, Duration queryEvery) {
  public MergeLimits {
    if (timeout.toMillis() < 1 || queryEvery.toMillis() < 1) {
      throw new IllegalArgumentException(
          "merge limits must be positive: timeout " + timeout + ", request interval " + queryEvery);
    }
  }

  public static MergeLimits defaults() {
    return new MergeLimits(Duration.ofSeconds(2), Duration.ofMillis(50));
  }
}
