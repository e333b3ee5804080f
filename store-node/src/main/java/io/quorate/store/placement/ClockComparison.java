package io.quorate.store.placement;

import io.quorate.auth.ClusterKey;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this machine's clock with PD's and logs a difference. Data does not depend on clocks,
 * but certificates and user tokens do. Owned by the heartbeats. Not thread-safe.
 */
final class ClockComparison {
  private static final Logger LOG = LoggerFactory.getLogger(ClockComparison.class);

  /** A smaller difference is harmless, and may be caused by network delays. */
  static final Duration TOLERATED = Duration.ofSeconds(5);

  private final Optional<ClusterKey> key;
  private final LongSupplier wallMillis;
  private Duration reported = Duration.ZERO;

  ClockComparison(Optional<ClusterKey> key, LongSupplier wallMillis) {
    this.key = key;
    this.wallMillis = wallMillis;
  }

  /**
   * Processes a heartbeat response.
   *
   * @param placementMillis PD's clock; 0 if the response does not contain it
   */
  void onHeartbeat(long placementMillis) {
    if (placementMillis == 0) {
      return;
    }
    Duration ahead = Duration.ofMillis(wallMillis.getAsLong() - placementMillis);
    key.ifPresent(known -> known.tokens().correctClock(ahead.negated()));
    if (ahead.minus(reported).abs().compareTo(TOLERATED) <= 0) {
      return;
    }
    if (ahead.abs().compareTo(TOLERATED) > 0) {
      reported = ahead;
      LOG.warn(
          "clock differs from the placement driver's, synchronize both by NTP: ahead_s={}",
          ahead.toSeconds());
    } else {
      reported = Duration.ZERO;
      LOG.info("clock agrees with the placement driver's again");
    }
  }

  /**
   * Returns the last logged difference: how far this machine's clock is ahead. Zero if the clocks
   * agree.
   */
  Duration reported() {
    return reported;
  }
}
