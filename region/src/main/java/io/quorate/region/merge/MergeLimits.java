package io.quorate.region.merge;

import java.time.Duration;

/**
 * Limits for the time in which a merge may block a region.
 *
 * @param patience time after which the left region's leader aborts a merge if not all replicas of
 *     the right region are frozen
 * @param askEvery interval at which stores without a response are asked again
 */
public record MergeLimits(Duration patience, Duration askEvery) {
  public MergeLimits {
    if (patience.toMillis() < 1 || askEvery.toMillis() < 1) {
      throw new IllegalArgumentException(
          "merge limits must be positive: timeout " + patience + ", request interval " + askEvery);
    }
  }

  public static MergeLimits defaults() {
    return new MergeLimits(Duration.ofSeconds(2), Duration.ofMillis(50));
  }
}
