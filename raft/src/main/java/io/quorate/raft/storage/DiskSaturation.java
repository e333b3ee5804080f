package io.quorate.raft.storage;

import io.quorate.concurrent.TokenBucket;

/**
 * Decides from the durations of the Raft log's writes whether the disk is saturated. That is so if
 * the writes are delayed more than half of the time. The monotonic time in nanoseconds is an
 * argument. Thread-safe.
 */
final class DiskSaturation {
  /** A write of up to this duration has not waited behind others. */
  private static final long UNDELAYED_NANOS = 5_000_000;

  private static final double TOLERATED_NANOS_PER_SECOND = 0.5e9;

  /** A single delay of this length, such as that of a flush, is no saturation. */
  private static final double BURST_NANOS = 1e9;

  /** Limits the memory: a saturation ends at most 10 s after the last delay. */
  private static final double MAX_EXCESS_NANOS = 5e9;

  private final TokenBucket delays = new TokenBucket(TOLERATED_NANOS_PER_SECOND, BURST_NANOS);

  /** Records a write with its sync that has ended now. */
  void onSynced(long nanos, long now) {
    if (nanos > UNDELAYED_NANOS) {
      delays.take(
          Math.min((double) (nanos - UNDELAYED_NANOS), delays.available(now) + MAX_EXCESS_NANOS),
          now);
    }
  }

  boolean isSaturated(long now) {
    return delays.available(now) < 0;
  }
}
