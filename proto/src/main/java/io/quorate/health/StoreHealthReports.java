package io.quorate.health;

import io.quorate.model.RegionId;
import io.quorate.model.ServerMembers;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.ServerMember;
import io.quorate.proto.StoreHealthReport;
import io.quorate.proto.StoreStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Builds the part of the cluster's health that PD sends to each store. */
record StoreHealthReports(ListStoresResponse cluster, RegionTotals regions, Majorities majorities) {

  /**
   * @param leaderlessBefore regions without a leader at the previous evaluation. Only these are
   *     unavailable: a transfer takes a moment
   */
  Map<Long, StoreHealthReport> byStore(Set<RegionId> leaderlessBefore, long term) {
    PlacementVoters voters = new PlacementVoters(cluster);
    StoreHealthReport.Builder common = StoreHealthReport.newBuilder()
        .setTerm(term)
        .setUnavailable(unavailable(leaderlessBefore))
        .setFailuresLacking(new Tolerance(cluster, majorities, voters).lacking())
        .setFailuresSurvived(majorities.failuresSurvived());
    if (cluster.hasNamespace()) {
      common.setQuota(cluster.getNamespace());
    }
    Set<Long> awaited = voters.awaitedStores();
    Map<Long, StoreHealthReport> reports = new HashMap<>();
    for (ServerMember member : ServerMembers.of(cluster)) {
      reports.put(
          member.getStoreId(),
          common
              .setIncomplete(incomplete(member, awaited))
              .setPlacementChanges(voters.hasNewsFor(member))
              .setNeeded(majorities.stopRefusal(member))
              .build());
    }
    return reports;
  }

  private String unavailable(Set<RegionId> leaderlessBefore) {
    int awaited = cluster.getReplication().getBootstrapStores();
    if (awaited > 0) {
      return "the cluster waits for " + awaited + " stores";
    }
    long lasting =
        regions.leaderless().stream().filter(leaderlessBefore::contains).count();
    return lasting == 0 ? "" : lasting + " of " + regions.size() + " regions have no leader";
  }

  /** @param awaited the stores whose servers are to complete the PD group */
  private String incomplete(ServerMember member, Set<Long> awaited) {
    int missing = regions.missing(member.getStoreId());
    if (missing > 0) {
      return missing + " of " + regions.size() + " regions wait for a replica on this store";
    }
    if (isUnrecorded(member)) {
      return "the placement driver has not recorded this server yet";
    }
    if (awaited.contains(member.getStoreId())) {
      return "the placement drivers lack a voter, and wait for that of this server";
    }
    if (hasReplacedPlacement(member)) {
      return "the placement driver that this server replaces still counts for the majority";
    }
    return member.getRole() == ServerMember.Role.LEARNER
        ? ProcessHealth.LEARNER + ": run 'etcdctl member promote "
            + Long.toHexString(member.getMemberId()) + "'"
        : "";
  }

  /** A server registers its store first. Only its record says whether it replaces another one. */
  private boolean isUnrecorded(ServerMember member) {
    return cluster.getServersCount() > 0
        && cluster.getServersList().stream()
            .noneMatch(server -> server.getStoreId() == member.getStoreId())
        && cluster.getStoresList().stream()
            .map(StoreStatus::getStore)
            .anyMatch(store -> store.getStoreId() == member.getStoreId()
                && store.containsLabels(ServerMembers.LABEL));
  }

  private boolean hasReplacedPlacement(ServerMember member) {
    return cluster.getServersList().stream()
        .filter(old -> old.getMemberId() == member.getMemberId()
            && old.getRole() == ServerMember.Role.REPLACED)
        .anyMatch(old -> cluster.getPlacementMembersList().stream()
            .anyMatch(pd -> pd.getMemberId() == old.getPlacementId() && ServerMembers.isVoter(pd)));
  }
}
