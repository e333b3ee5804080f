package io.quorate.placement.schedule;

import io.quorate.placement.registry.RegionInfo;
import java.util.List;

/**
 * The largest region that a merge may produce. It stays clear of every reason for a split, so
 * merges and splits do not undo each other.
 *
 * @param bytes of both regions together
 * @param keys likewise
 * @param requestRate of two regions of which one is hot; 0 if hot regions are not merged
 * @param byteRate likewise
 */
record MergeLimits(long bytes, long keys, double requestRate, double byteRate) {
  /** Share of one store's processors that all stores together may use while hot regions merge. */
  private static final double LIGHT_USE = 0.8;

  /**
   * Share of the limits up to which replicas move for a merge. Sizes fluctuate: a pair at the limit
   * would exceed it after the move, and balancing would move the replica back, for ever.
   */
  private static final double MOVE_SHARE = 0.9;

  static MergeLimits of(ClusterView view, ScheduleConfig config) {
    SplitThresholds splits = view.splitThresholds();
    List<StoreView> stores =
        view.stores().stream().filter(StoreView::keepsReplicas).toList();
    // Further regions then spread no data, and only make the batches of writes smaller.
    boolean fullyReplicated = stores.size() <= config.count(Setting.MAX_REPLICAS);
    boolean mergesHot = fullyReplicated
        && stores.stream()
                .mapToDouble(store -> store.saturation().processorUse())
                .sum()
            < LIGHT_USE;
    return new MergeLimits(
        limit(
            config,
            Setting.MAX_MERGE_REGION_SIZE,
            splits.bytes(),
            fullyReplicated ? splits.fullyReplicatedBytes() : 0),
        limit(
            config,
            Setting.MAX_MERGE_REGION_KEYS,
            splits.keys(),
            fullyReplicated ? splits.fullyReplicatedKeys() : 0),
        mergesHot ? splits.requestRate() / 2.0 : 0,
        mergesHot ? splits.byteRate() / 2.0 : 0);
  }

  /** @param raisedSplit replaces the usual limit of splits if it is higher */
  private static long limit(ScheduleConfig config, Setting setting, long split, long raisedSplit) {
    long belowSplit = Math.max(1, Math.max(split, raisedSplit) / 4 * 3);
    return raisedSplit > split && !config.isGiven(setting)
        ? belowSplit
        : Math.min(config.bytes(setting), belowSplit);
  }

  boolean allowsSize(RegionInfo region) {
    return region.approximateBytes() <= bytes && region.approximateKeys() <= keys;
  }

  boolean allowsSize(RegionInfo left, RegionInfo right) {
    return left.approximateBytes() + right.approximateBytes() <= bytes
        && left.approximateKeys() + right.approximateKeys() <= keys;
  }

  /** Returns whether the pair is small enough to move one of them to the stores of the other. */
  boolean allowsMove(RegionInfo left, RegionInfo right) {
    return left.approximateBytes() + right.approximateBytes() <= MOVE_SHARE * (double) bytes
        && left.approximateKeys() + right.approximateKeys() <= MOVE_SHARE * (double) keys;
  }

  /** Returns whether one leader can serve both regions, although one of them is hot. */
  boolean allowsLoad(RegionInfo left, RegionInfo right) {
    return requests(left) + requests(right) < requestRate
        && left.load().bytes() + right.load().bytes() < byteRate;
  }

  private static double requests(RegionInfo region) {
    return region.load().readKeys() + region.load().writtenKeys();
  }
}
