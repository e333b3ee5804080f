package io.quorate.store.background;

import io.quorate.api.Internal;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import io.quorate.region.split.SplitLimits;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/**
 * Derives from PD's list of stores what the limits of splits depend on. Pure.
 *
 * @hidden
 */
@Internal
public final class ClusterSize {
  /** A store that PD has not heard from for this long takes no load. */
  private static final long MAX_SILENCE_MILLIS = 10_000;

  private ClusterSize() {}

  /** Returns whether every store that can take regions is meant to hold all of them. */
  public static boolean isFullyReplicated(ListStoresResponse cluster) {
    long stores = live(cluster)
        .map(store -> store.getStore().getState())
        .filter(state -> state != StoreState.DRAINING && state != StoreState.RETIRED)
        .count();
    return stores <= cluster.getReplication().getMaxReplicas();
  }

  /** Returns the size of the largest region that every store can safely receive again. */
  static long safeRegionBytes(ListStoresResponse cluster) {
    return cluster.getStoresList().stream()
        .filter(store -> store.getStore().getState() != StoreState.RETIRED)
        .map(StoreStatus::getStats)
        .filter(stats -> stats.getCapacityBytes() > 0)
        .mapToLong(
            stats -> SplitLimits.largestFor(stats.getCapacityBytes(), stats.getAvailableBytes()))
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns the mean number of replicas on the live stores that have any. */
  static OptionalDouble replicasPerStore(ListStoresResponse cluster) {
    return live(cluster)
        .mapToInt(store -> store.getStats().getRegionCount())
        .filter(count -> count > 0)
        .average();
  }

  private static Stream<StoreStatus> live(ListStoresResponse cluster) {
    return cluster.getStoresList().stream()
        .filter(store -> store.getSilenceMs() < MAX_SILENCE_MILLIS);
  }
}
