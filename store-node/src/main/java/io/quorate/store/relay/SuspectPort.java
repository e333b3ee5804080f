package io.quorate.store.relay;

import java.time.Duration;

/**
 * What a relay knows about the client port of a store to which clients seek a path. Pure.
 *
 * @param firstRequestNanos when a client first probed the port through this relay
 * @param failures probes of this relay in a row that had no response
 * @param routed whether this relay has reached the client port of a third store since
 */
record SuspectPort(long firstRequestNanos, long lastRequestNanos, int failures, boolean routed) {
  /** A client that has found a path sends this relay no second probe. */
  private static final Duration REPEATED_AFTER = Duration.ofSeconds(2);

  private static final int FAILURES_MIN = 2;

  /**
   * Clients stop probing when the store leads nothing. It must not receive leaders again at once,
   * but a port that is closed only for this relay must not keep them away for ever.
   */
  private static final Duration RETENTION = Duration.ofMinutes(10);

  static SuspectPort requestedAt(long nanos) {
    return new SuspectPort(nanos, nanos, 0, /* routed= */ false);
  }

  SuspectPort afterRequest(long nanos) {
    return new SuspectPort(firstRequestNanos, nanos, failures, routed);
  }

  SuspectPort afterFailure(boolean reachedAnother) {
    return new SuspectPort(
        firstRequestNanos, lastRequestNanos, failures + 1, routed || reachedAnother);
  }

  /** In some networks no server reaches any client port. A failure there proves nothing. */
  boolean isClosed() {
    return routed
        && failures >= FAILURES_MIN
        && lastRequestNanos - firstRequestNanos >= REPEATED_AFTER.toNanos();
  }

  /** Returns whether the relay stops probing the port. */
  boolean isExpired(long nanos) {
    return nanos - lastRequestNanos > RETENTION.toNanos();
  }
}
