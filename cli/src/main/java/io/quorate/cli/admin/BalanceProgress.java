package io.quorate.cli.admin;

import io.quorate.cli.text.MovesText;
import io.quorate.model.RegionDescriptor;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.SchedulerStatus;
import io.quorate.proto.SchedulersResponse;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import io.quorate.store.background.ClusterSize;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * How far a cluster is balanced. Pure.
 *
 * @param line the progress for the user
 * @param isIdle whether PD moves nothing, and has nothing left to move
 * @param isBalanced whether each store also reports the number of replicas that the regions have on
 *     it. A store counts a removed replica until it is destroyed, up to stale-replica-age later.
 */
record BalanceProgress(String line, boolean isIdle, boolean isBalanced) {
  static BalanceProgress unknown(String cause) {
    return new BalanceProgress("no response from the placement driver: " + cause, false, false);
  }

  /** @param regions of all namespaces */
  static BalanceProgress of(
      ListStoresResponse cluster, SchedulersResponse schedulers, List<RegionDescriptor> regions) {
    List<StoreStatus> stores = cluster.getStoresList().stream()
        .filter(store -> store.getStore().getState() != StoreState.RETIRED)
        .toList();
    int running = schedulers.getSchedulersList().stream()
        .mapToInt(SchedulerStatus::getRunning)
        .sum();
    // PD plans nothing for a store before its first heartbeat, or while it is silent.
    String silent = stores.stream()
        .filter(store -> !store.hasStats() || store.getUnresponsive())
        .map(store -> "  no heartbeat of store " + store.getStore().getStoreId())
        .collect(Collectors.joining());
    // The parts of a large region move after its split, which takes a scan.
    boolean splits = !ClusterSize.isFullyReplicated(cluster)
        && stores.stream().anyMatch(store -> store.getStats().getSplitsDue());
    boolean isIdle = silent.isEmpty()
        && !splits
        && schedulers.getPlanning()
        && running == 0
        && !schedulers.getMoreToDo();
    String differences = isIdle ? differences(stores, regions) : "";
    return new BalanceProgress(
        "replicas " + counts(stores, StoreStats::getRegionCount) + "  leaders "
            + counts(stores, StoreStats::getLeaderCount) + "  moving " + running
            + MovesText.after("  ", schedulers.getMovesLeft()) + (splits ? "  splitting" : "")
            + silent + differences,
        isIdle,
        isIdle && differences.isEmpty());
  }

  /** Describes how the stores' counts differ from the regions' members; empty if they agree. */
  private static String differences(List<StoreStatus> stores, List<RegionDescriptor> regions) {
    Map<Long, Long> members = regions.stream()
        .flatMap(region -> region.peers().stream())
        .collect(Collectors.groupingBy(peer -> peer.store().value(), Collectors.counting()));
    long removed = 0;
    long unreported = 0;
    for (StoreStatus store : stores) {
      long surplus = store.getStats().getRegionCount()
          - members.getOrDefault(store.getStore().getStoreId(), 0L);
      removed += Math.max(0, surplus);
      unreported += Math.max(0, -surplus);
    }
    return (removed == 0 ? "" : "  deleting " + removed)
        + (unreported == 0 ? "" : "  not reported " + unreported);
  }

  private static String counts(List<StoreStatus> stores, ToIntFunction<StoreStats> count) {
    return stores.stream()
        .map(store -> String.format(Locale.ROOT, "%2d", count.applyAsInt(store.getStats())))
        .collect(Collectors.joining(" "));
  }
}
