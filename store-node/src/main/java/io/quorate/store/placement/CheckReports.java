package io.quorate.store.placement;

import io.quorate.model.RegionId;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.ReplicaCheck;
import io.quorate.region.serve.RegionHost;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Adds the results of consistency checks to heartbeats, each once per stream. Not thread-safe. */
final class CheckReports {
  /** Later heartbeats contain the rest. */
  private static final int PER_HEARTBEAT = 1024;

  /** Log index of the last reported check, by region. */
  private Map<RegionId, Long> reported = new HashMap<>();

  /** Adds the new results of the store's replicas, or all of them to a full heartbeat. */
  void addTo(HeartbeatRequest.Builder heartbeat, Collection<RegionHost> replicas) {
    Map<RegionId, Long> before = heartbeat.getFull() ? Map.of() : reported;
    reported = new HashMap<>();
    for (RegionHost replica : replicas) {
      replica.checkResult().ifPresent(result -> {
        RegionId region = replica.descriptor().id();
        if (before.getOrDefault(region, 0L) == result.index()) {
          reported.put(region, result.index());
        } else if (heartbeat.getChecksCount() < PER_HEARTBEAT) {
          reported.put(region, result.index());
          heartbeat.addChecks(ReplicaCheck.newBuilder()
              .setRegionId(region.value())
              .setReplicaId(replica.selfReplica())
              .setIndex(result.index())
              .setFailure(result.failure()));
        }
      });
    }
  }
}
