package io.quorate.store.placement;

import io.quorate.api.Internal;
import io.quorate.proto.StoreStats;
import io.quorate.region.split.SplitLimits;
import java.util.function.Consumer;

/**
 * Reports the limits at which this store splits, so that PD merges only below them. The statistics
 * must already contain the disk space.
 *
 * @hidden
 */
@Internal
public record SplitLimitsReport(SplitLimits limits) implements Consumer<StoreStats.Builder> {
  @Override
  public void accept(StoreStats.Builder stats) {
    SplitLimits fullyReplicated = limits.whileFullyReplicated(
        SplitLimits.largestFor(stats.getCapacityBytes(), stats.getAvailableBytes()));
    stats
        .setSplitBytes(limits.bytes())
        .setSplitKeys(limits.keys())
        .setFullyReplicatedSplitBytes(fullyReplicated.bytes())
        .setFullyReplicatedSplitKeys(fullyReplicated.keys())
        .setSplitRequestRate(limits.loadRequests())
        .setSplitByteRate(limits.loadBytes());
  }
}
