package io.quorate.admission;

import io.quorate.api.Internal;

/**
 * Follows the speed of a server, so that the requests in progress need at most a quarter of their
 * timeout. Not thread-safe.
 *
 * @hidden
 */
@Internal
public final class ConcurrencyLimit {
  /** So many requests may always be in progress. */
  public static final int MIN = 32;

  /** A refusal outweighs so many successes. So the limit settles where few requests are refused. */
  private static final int REFUSAL_WEIGHT = 32;

  private final int max;
  private int limit;

  /** Starts at the maximum. */
  public ConcurrencyLimit(int max) {
    this.max = max;
    this.limit = max;
  }

  /** Returns whether another request may start. */
  public boolean admits(int inProgress) {
    return inProgress < limit;
  }

  public void onEnded(long latencyNanos, long timeoutNanos) {
    limit = latencyNanos > timeoutNanos / 4 ? Math.max(MIN, limit - 1) : Math.min(max, limit + 1);
  }

  /**
   * Called in addition to {@link #onEnded} if the server was busy. It refuses at once, so the
   * latency would only raise the limit.
   */
  public void onRefused() {
    limit = Math.max(MIN, limit - REFUSAL_WEIGHT);
  }
}
