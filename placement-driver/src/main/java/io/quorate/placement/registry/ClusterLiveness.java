package io.quorate.placement.registry;

import io.quorate.health.RegionChanges;
import io.quorate.health.RegionState;
import io.quorate.model.DeletionQuota;
import io.quorate.model.RegionId;
import io.quorate.model.RequestLimits;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.proto.LocatedRegion;
import io.quorate.proto.RegionAvailability;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Determines the state of stores and regions from the heartbeats that one PD leader has received.
 * Used under the lock of the {@link RegistryHost}.
 */
final class ClusterLiveness {
  /**
   * A region's leader reports at least every 10 s. After three missing reports it no longer counts
   * as the leader.
   */
  private static final Duration LEADER_SILENCE_MAX = Duration.ofSeconds(30);

  private final HeartbeatTracker heartbeatTracker;
  private final ClusterImage image;
  private final LivenessLimits limits;
  private final long nowNanos;
  private final AvailabilityRule rule = new AvailabilityRule(this::isUp, this::isFull);

  ClusterLiveness(
      HeartbeatTracker heartbeatTracker, ClusterImage image, LivenessLimits limits, long nowNanos) {
    this.heartbeatTracker = heartbeatTracker;
    this.image = image;
    this.limits = limits;
    this.nowNanos = nowNanos;
  }

  private boolean isUp(StoreId store) {
    return heartbeatTracker.stores().hasReported(store)
        && limits.judge(heartbeatTracker.stores().silence(store, nowNanos))
            == StoreDescriptor.State.UP;
  }

  private boolean isFull(StoreId store) {
    return heartbeatTracker
        .stores()
        .stats(store)
        .filter(StoreStats::getOutOfSpace)
        .isPresent();
  }

  /** Returns the live stores that are out of disk space, ordered by id. */
  List<StoreId> fullStores() {
    return heartbeatTracker.stores().shortOfSpace().stream()
        .filter(store -> isFull(store) && isUp(store))
        .toList();
  }

  /**
   * Returns the {@link DeletionQuota} of those live stores in service that have less than ample
   * space, by their ids.
   */
  Map<Long, Long> deletionQuotas() {
    StoreReports reports = heartbeatTracker.stores();
    Map<Long, Long> quotas = new HashMap<>();
    for (StoreId id : reports.shortOfSpace()) {
      StoreDescriptor store = image.stores().get(id);
      long quota = StoreReports.deletionQuota(reports.stats(id).orElseThrow());
      if (store != null
          && store.state() == StoreDescriptor.State.UP
          && isUp(id)
          && quota < DeletionQuota.AMPLE) {
        quotas.put(id.value(), quota);
      }
    }
    return quotas;
  }

  /** Returns the longest time for which a live store leaves the requests of clients unread. */
  long clientLagMillis() {
    StoreReports reports = heartbeatTracker.stores();
    return reports.lagging().stream()
        .filter(this::isUp)
        .flatMap(store -> reports.stats(store).stream())
        .mapToLong(StoreStats::getClientLagMs)
        .max()
        .orElse(0);
  }

  /** Returns the number of stores that send heartbeats. */
  long storesUp() {
    return image.stores().keySet().stream().filter(this::isUp).count();
  }

  RegionAvailability of(RegionInfo region) {
    return rule.evaluate(
        region.descriptor().peers(),
        region.leader(),
        heartbeatTracker.isLeaderFresh(
            region.descriptor().id(), nowNanos, LEADER_SILENCE_MAX.toNanos()),
        region.health().downSince().keySet());
  }

  /** Returns the number of regions in this state. */
  long count(RegionAvailability state) {
    return heartbeatTracker.regions().stream()
        .filter(region -> of(region) == state)
        .count();
  }

  LocatedRegion located(RegionInfo region) {
    LocatedRegion.Builder located = region.toWire().toBuilder().setAvailability(of(region));
    region
        .health()
        .check()
        .ifPresent(check ->
            located.setCheck(heartbeatTracker.checks().complete(region.descriptor(), check)));
    return located.build();
  }

  List<RegionState> regions() {
    return heartbeatTracker.regions().stream().map(this::state).toList();
  }

  /** See {@link RegistryHost#takeRegionChanges}. */
  RegionChanges takeRegionChanges() {
    heartbeatTracker.expireLeaders(nowNanos, LEADER_SILENCE_MAX.toNanos());
    Set<StoreId> up =
        heartbeatTracker.stores().ids().stream().filter(this::isUp).collect(Collectors.toSet());
    Optional<Set<RegionId>> changed = heartbeatTracker.changes().take(up, fullStores());
    if (changed.isEmpty()) {
      return new RegionChanges(/* complete= */ true, regions(), List.of());
    }
    List<RegionState> states = new ArrayList<>();
    List<RegionId> removed = new ArrayList<>();
    for (RegionId id : changed.get()) {
      heartbeatTracker
          .region(id)
          .ifPresentOrElse(region -> states.add(state(region)), () -> removed.add(id));
    }
    return new RegionChanges(/* complete= */ false, states, removed);
  }

  private RegionState state(RegionInfo region) {
    RegionAvailability availability = of(region);
    return new RegionState(
        region.descriptor(),
        region.health().downSince().keySet(),
        region.health().pending(),
        availability != RegionAvailability.LEADERLESS,
        availability == RegionAvailability.READ_ONLY);
  }

  /**
   * Returns the liveness for scheduling. A store whose disk stays stalled becomes DOWN like a
   * silent one.
   */
  StoreDescriptor.State liveness(StoreId store) {
    if (limits.judge(heartbeatTracker.stores().outage(store, nowNanos))
        == StoreDescriptor.State.DOWN) {
      return StoreDescriptor.State.DOWN;
    }
    return isUp(store) ? StoreDescriptor.State.UP : StoreDescriptor.State.DISCONNECTED;
  }

  /**
   * Returns all stores ordered by id, with their state according to the last heartbeat.
   *
   * @param connected the stores with an open heartbeat stream
   */
  List<StoreStatus> stores(Set<StoreId> connected) {
    return image.stores().values().stream()
        .map(store -> status(store, connected.contains(store.id())))
        .toList();
  }

  private StoreStatus status(StoreDescriptor store, boolean connected) {
    Duration silence = heartbeatTracker.stores().silence(store.id(), nowNanos);
    StoreStatus.Builder status = StoreStatus.newBuilder()
        .setStore(Wire.store(new StoreDescriptor(
            store.id(),
            store.incarnation(),
            store.clientAddress(),
            store.peerAddress(),
            store.labels(),
            limits.judge(store.state(), silence))))
        .setSilenceMs(silence.toMillis())
        .setUnresponsive(
            !connected || silence.compareTo(limits.disconnectedAfter().dividedBy(3)) > 0);
    heartbeatTracker
        .stores()
        .stats(store.id())
        // The last heartbeat of a retired store can be older than the removal of its replicas.
        .map(stats -> store.state() == StoreDescriptor.State.RETIRED
            ? stats.toBuilder().clearRegionCount().clearLeaderCount().build()
            : stats)
        .ifPresent(status::setStats);
    return status.build();
  }

  /** Returns the lowest limits of the connected stores; empty if there is none. */
  Optional<RequestLimits> requestLimits() {
    return image.stores().keySet().stream()
        .filter(store -> limits.judge(heartbeatTracker.stores().silence(store, nowNanos))
            == StoreDescriptor.State.UP)
        .flatMap(store -> heartbeatTracker.stores().stats(store).stream())
        .map(stats -> RequestLimits.of(stats.getLimits()))
        .reduce(RequestLimits::min);
  }
}
