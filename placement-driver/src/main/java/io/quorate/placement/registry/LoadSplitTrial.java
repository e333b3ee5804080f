package io.quorate.placement.registry;

import io.quorate.model.RegionId;

/**
 * A split that was made to spread load, and what the region carried before. If both parts together
 * carry less after a while, the additional messages cost more than the split gains, and it should
 * be undone. An equal load proves nothing: most clients send what they need, not what the cluster
 * can carry. Immutable.
 *
 * @param part region that was split off
 * @param requestsBefore requests per second before the split
 * @param startedNanos when PD heard of the split
 * @deprecated PD splits a region only if that can spread its load, and undoes no such split early
 */
@Deprecated
public record LoadSplitTrial(RegionId part, double requestsBefore, long startedNanos) {
  /** Leaders have been balanced by then. */
  static final long LENGTH_NANOS = 60_000_000_000L;

  /** Later the load may have changed for other reasons. */
  static final long VALID_NANOS = 10 * LENGTH_NANOS;

  /** Minimum ratio of the requests after a useful split to those before. */
  static final double MIN_RATIO = 0.9;

  /** Below this ratio the clients have changed, which says nothing about the split. */
  static final double MIN_LOAD = 0.25;

  /**
   * Returns whether one of the regions was split off the other and this has lowered the throughput.
   */
  public static boolean hasFailed(RegionInfo one, RegionInfo other, long nowNanos) {
    return isFailedSplit(one, other, nowNanos) || isFailedSplit(other, one, nowNanos);
  }

  private static boolean isFailedSplit(RegionInfo region, RegionInfo part, long nowNanos) {
    LoadSplitTrial trial = region.load().trial();
    if (trial == null
        || !trial.part.equals(part.descriptor().id())
        || nowNanos - trial.startedNanos < LENGTH_NANOS
        || nowNanos - trial.startedNanos > VALID_NANOS) {
      return false;
    }
    double ratio = (region.load().requests() + part.load().requests()) / trial.requestsBefore;
    return ratio >= MIN_LOAD && ratio < MIN_RATIO;
  }
}
