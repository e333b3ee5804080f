package io.quorate.placement.registry;

import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.proto.RegionCheck;
import io.quorate.proto.ReplicaCheck;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The results of the newest consistency check of each region, as its replicas have reported them.
 * Not thread-safe.
 */
final class ReplicaChecks {
  /** By region and replica id. All results of a region belong to one check. */
  private final Map<RegionId, Map<Long, ReplicaCheck>> results = new HashMap<>();

  void add(ReplicaCheck result) {
    Map<Long, ReplicaCheck> region =
        results.computeIfAbsent(new RegionId(result.getRegionId()), id -> new TreeMap<>());
    region.values().removeIf(other -> other.getIndex() < result.getIndex());
    if (region.values().stream().allMatch(other -> other.getIndex() == result.getIndex())) {
      region.put(result.getReplicaId(), result);
    }
  }

  void remove(RegionId region) {
    results.remove(region);
  }

  /** Adds to the leader's result which replicas have failed, and which have not reported. */
  RegionCheck complete(RegionDescriptor region, RegionCheck leaders) {
    RegionCheck.Builder check = leaders.toBuilder();
    Set<Long> waiting = new TreeSet<>();
    region.peers().forEach(peer -> waiting.add(peer.replica()));
    for (ReplicaCheck result : results.getOrDefault(region.id(), Map.of()).values()) {
      if (result.getIndex() == leaders.getIndex()) {
        waiting.remove(result.getReplicaId());
        if (!result.getFailure().isEmpty()) {
          check.addFailed(result);
        }
      }
    }
    return check.addAllWaitingReplicas(waiting).build();
  }
}
