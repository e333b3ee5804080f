package io.quorate.placement.registry;

import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.proto.StoreStats;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A snapshot of everything that one leader knows from heartbeats.
 *
 * @param stores every store that ever joined
 * @param regions in key order
 * @param corruptReplicas ids of replicas whose data differs from their leaders', by region, as
 *     reported by their stores
 * @param sinceNanos start of the leader's term
 * @param nowNanos time of this snapshot
 */
public record ClusterInfo(
    List<StoreInfo> stores,
    List<RegionInfo> regions,
    Map<RegionId, Set<Long>> corruptReplicas,
    long sinceNanos,
    long nowNanos) {
  /**
   * A store and its last report.
   *
   * @param store as recorded in the log
   * @param liveness UP, DISCONNECTED or DOWN, determined only by the time since the last heartbeat;
   *     DISCONNECTED also before the first one
   * @param stats empty before the first heartbeat
   */
  public record StoreInfo(
      StoreDescriptor store, StoreDescriptor.State liveness, Optional<StoreStats> stats) {}
}
