package io.quorate.placement.recovery;

import io.quorate.api.Internal;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.ReplicaReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Explains why a region has no leader, with one line for each voter. Pure.
 *
 * @param listed the region as PD knows it
 * @param reports of the region's replicas
 * @param up the stores that send heartbeats
 * @hidden
 */
@Internal
public record ElectionDiagnostics(
    Optional<RegionDescriptor> listed, Map<StoreId, ReplicaReport> reports, Set<StoreId> up) {
  /** Returns whether every voter that can report has done so. */
  public boolean isComplete() {
    return !voters().isEmpty()
        && voters().stream().filter(up::contains).allMatch(reports::containsKey);
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>(List.of("the region has no leader; its voters:"));
    voters().forEach(store -> lines.add("  store " + store + " " + describe(store)));
    return lines;
  }

  /** Includes the voters at the end of each log, which PD may not know. */
  private NavigableSet<StoreId> voters() {
    NavigableSet<StoreId> stores = new TreeSet<>();
    Stream.concat(
            listed.stream(),
            reports.values().stream()
                .filter(ReplicaReport::hasRegion)
                .flatMap(report -> report.hasJoint()
                    ? Stream.of(report.getRegion(), report.getJoint())
                    : Stream.of(report.getRegion()))
                .map(Wire::region))
        .flatMap(region -> region.peers().stream())
        .filter(peer -> peer.role() == PeerRole.VOTER)
        .map(Peer::store)
        .forEach(stores::add);
    return stores;
  }

  private String describe(StoreId store) {
    ReplicaReport report = reports.get(store);
    if (!up.contains(store)) {
      return "sends no heartbeats";
    }
    if (report == null) {
      return "has not reported its replica; repeat the command";
    }
    String data = report.hasRegion()
        ? "(log " + report.getLogTerm() + "/" + report.getLogIndex() + ") "
        : "(no log) ";
    if (!report.getElectionProblem().isEmpty()) {
      return data + report.getElectionProblem();
    }
    return data + (report.getCountsAsVoter() ? "votes" : "does not vote");
  }
}
