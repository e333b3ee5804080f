package io.quorate.placement.node.admin;

import io.quorate.health.ClosedClientPorts;
import io.quorate.health.SickStores;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.ClusterInfo;
import io.quorate.placement.schedule.OperatorController;
import io.quorate.placement.schedule.Saturation;
import io.quorate.placement.schedule.StartProgress;
import io.quorate.placement.schedule.StoreView;
import io.quorate.proto.ServerMember.Role;
import io.quorate.proto.ServerTable;
import io.quorate.proto.StoreStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongBiFunction;

/** Converts the reports of the stores into the input of the schedulers. Stateless. */
final class StoreViews {
  private StoreViews() {}

  /** Updates and reads the store limits of the controller, under the caller's lock. */
  static List<StoreView> of(
      ClusterInfo cluster, ServerTable servers, OperatorController operators) {
    Map<Long, Role> roles = new HashMap<>();
    servers.getServersList().forEach(server -> roles.put(server.getStoreId(), server.getRole()));
    boolean removing = roles.containsValue(Role.LEAVING);
    Duration longestUptime = cluster.stores().stream()
        .map(StoreViews::uptime)
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
    List<StoreStats> running = cluster.stores().stream()
        .filter(store -> store.liveness() == StoreDescriptor.State.UP)
        .flatMap(store -> store.stats().stream())
        .toList();
    ClosedClientPorts closed = ClosedClientPorts.of(running.stream());
    SickStores sick = new SickStores(running);
    operators.onStoreReports(commitReports(cluster));
    List<StoreView> views = new ArrayList<>();
    for (ClusterInfo.StoreInfo reported : cluster.stores()) {
      StoreId id = reported.store().id();
      StoreStats stats = reported.stats().orElse(StoreStats.getDefaultInstance());
      StoreView.Quota quota =
          operators.quota(id, uptime(reported), longestUptime, cluster.nowNanos());
      views.add(new StoreView(
          reported.store(),
          reported.liveness(),
          new StoreView.Disk(
              stats.getCapacityBytes(),
              stats.getAvailableBytes(),
              stats.getUsedBytes(),
              stats.getOutOfSpace(),
              stats.getDiskStalled()),
          stats.getStopping()
              || sick.isStarved(stats)
              || isBehindClosedPort(reported.store(), stats, closed),
          stats.getRegionCount(),
          quota(quota, stats, removing).withLeaderShareUpTo(sick.leaderShare(stats)),
          StoreView.Tally.NONE,
          roles.getOrDefault(id.value(), Role.VOTER),
          Saturation.of(stats)));
    }
    return views;
  }

  /**
   * Adapts the limits of a store to its state. Replicas that an operator waits for are added
   * without a limit; balancing stays limited by the stores that give them. A store that has not
   * caught up receives no leader from balancing, since writes pause during the transfer.
   *
   * @param removing whether a server is being removed
   */
  static StoreView.Quota quota(StoreView.Quota limits, StoreStats stats, boolean removing) {
    return new StoreView.Quota(
        removing || stats.getFilling() ? StoreView.Quota.FREE.add() : limits.add(),
        limits.remove(),
        stats.getStarting() ? 0 : limits.leaderShare(),
        limits.slots());
  }

  /**
   * A region cannot serve with a leader that the other stores or the clients do not reach. A store
   * that waits for its replicas must receive them even if no client reaches it.
   */
  private static boolean isBehindClosedPort(
      StoreDescriptor store, StoreStats stats, ClosedClientPorts closed) {
    return stats.getUnreachable()
        || (!stats.getFilling() && closed.includes(store.clientAddress(), stats));
  }

  private static Map<StoreId, StartProgress.Report> commitReports(ClusterInfo cluster) {
    Map<StoreId, StartProgress.Report> reports = new HashMap<>();
    for (ClusterInfo.StoreInfo store : cluster.stores()) {
      store
          .stats()
          .filter(stats -> store.liveness() == StoreDescriptor.State.UP)
          .ifPresent(stats -> reports.put(
              store.store().id(),
              new StartProgress.Report(
                  uptime(store).toNanos(), stats.getProposals(), stats.getProposalMicros())));
    }
    return reports;
  }

  /**
   * Returns the bytes that a store has reported of its running download of a region; 0 without one.
   */
  static ToLongBiFunction<StoreId, RegionId> downloads(ClusterInfo cluster) {
    Map<StoreId, StoreStats> stats = new HashMap<>();
    cluster
        .stores()
        .forEach(
            store -> store.stats().ifPresent(last -> stats.put(store.store().id(), last)));
    return (store, region) -> stats
        .getOrDefault(store, StoreStats.getDefaultInstance())
        .getDownloadedBytesOrDefault(region.value(), 0);
  }

  private static Duration uptime(ClusterInfo.StoreInfo store) {
    return Duration.ofMillis(store.stats().map(StoreStats::getUptimeMs).orElse(0L));
  }
}
