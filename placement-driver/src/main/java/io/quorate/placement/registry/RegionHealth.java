package io.quorate.placement.registry;

import io.quorate.model.RegionDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.RegionCheck;
import io.quorate.proto.RegionHeartbeat;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * State of a region's replicas, as reported by its leader.
 *
 * @param downSince replicas that do not answer, with the time of the first beat that said so
 *     (nanoseconds)
 * @param pending replicas that lag far behind, or that have no data yet
 * @param rangeSince when the region was last split, or first reported (nanoseconds); a merge does
 *     not count
 * @param check what the replicas came to when they were last compared; empty if its leader knows of
 *     none
 * @param appliedIndex the last log entry that the leader has applied; 0 if it did not tell
 */
public record RegionHealth(
    Map<Long, Long> downSince,
    Set<Long> pending,
    long rangeSince,
    Optional<RegionCheck> check,
    long appliedIndex) {
  public static final RegionHealth FINE = new RegionHealth(Map.of(), Set.of(), 0);

  /** Creates the state of a region without a consistency check. */
  public RegionHealth(Map<Long, Long> downSince, Set<Long> pending, long rangeSince) {
    this(downSince, pending, rangeSince, Optional.empty(), 0);
  }

  public RegionHealth {
    downSince = Map.copyOf(downSince);
    pending = Set.copyOf(pending);
  }

  static RegionHealth of(RegionHeartbeat heartbeat, @Nullable RegionInfo before, long nowNanos) {
    Map<Long, Long> down = new HashMap<>();
    for (long replica : heartbeat.getDownReplicasList()) {
      Long since = before == null ? null : before.health().downSince().get(replica);
      down.put(replica, since == null ? nowNanos : since);
    }
    long rangeSince = before != null && !isSplit(before.descriptor(), heartbeat)
        ? before.health().rangeSince()
        : nowNanos;
    return new RegionHealth(
        down,
        Set.copyOf(heartbeat.getPendingReplicasList()),
        rangeSince,
        heartbeat.hasCheck() ? Optional.of(heartbeat.getCheck()) : Optional.empty(),
        heartbeat.getAppliedIndex());
  }

  private static boolean isSplit(RegionDescriptor before, RegionHeartbeat now) {
    return before.epoch().version() != now.getRegion().getEpoch().getVersion()
        && !Wire.region(now.getRegion()).range().contains(before.range());
  }

  /** Returns whether the same replicas are down, and the same ones lag. */
  boolean hasSameReplicaStates(RegionHealth other) {
    return downSince.keySet().equals(other.downSince.keySet()) && pending.equals(other.pending);
  }

  public boolean isWhole() {
    return downSince.isEmpty() && pending.isEmpty();
  }
}
