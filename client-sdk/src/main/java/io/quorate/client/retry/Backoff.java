package io.quorate.client.retry;

import io.quorate.api.Api;

/**
 * Exponential backoff with jitter, so that callers that failed together do not retry together.
 * Pure.
 *
 * @param minMillis first delay, 1 or more
 * @param maxMillis maximum delay, up to one hour
 */
@Api
public record Backoff(long minMillis, long maxMillis) {
  private static final int DOUBLINGS_MAX = 20;
  private static final long MILLIS_MAX = 3_600_000;

  public Backoff {
    if (minMillis < 1 || maxMillis < minMillis || maxMillis > MILLIS_MAX) {
      throw new IllegalArgumentException("backoff of " + minMillis + " to " + maxMillis + " ms");
    }
  }

  /**
   * Returns the delay before the next attempt: between half of the current step and the whole step.
   *
   * @param failures number of failures so far, 1 or more
   * @param jitter random number in [0, 1)
   * @return milliseconds, at least 1
   */
  public long delayMillis(int failures, double jitter) {
    int doublings = Math.min(Math.max(failures - 1, 0), DOUBLINGS_MAX);
    double step = (double) Math.min(maxMillis, minMillis << doublings);
    return Math.max(1, Math.round(step / 2 + jitter * step / 2));
  }
}
