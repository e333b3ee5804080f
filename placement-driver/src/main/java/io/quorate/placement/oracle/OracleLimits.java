package io.quorate.placement.oracle;

import io.quorate.model.Protocol;

/**
 * Limits of the revision oracle.
 *
 * @param windowSize least number of revisions that are persisted ahead of use; more at high rates
 *     of writes
 * @param countMax revisions of one request; at most half of the window
 * @param waitingRequestsMax requests that may wait for a confirmation; further ones are answered
 *     with BUSY
 */
public record OracleLimits(long windowSize, int countMax, int waitingRequestsMax) {
  public OracleLimits {
    if (countMax < 1 || windowSize < 2L * countMax || waitingRequestsMax < 1) {
      throw new IllegalArgumentException("oracle limits: window " + windowSize
          + " must be at least twice the " + countMax + " revisions of one request, and "
          + waitingRequestsMax + " queued requests at least 1");
    }
  }

  /**
   * Returns the defaults. A new leader skips the rest of the window. Below feature level 7 an
   * idempotency key expires after a million revisions, so the window is small enough for a write to
   * be retried across four changes of leader.
   */
  public static OracleLimits defaults() {
    return new OracleLimits(200_000, Protocol.MAX_REVISIONS_PER_REQUEST, 100_000);
  }
}
