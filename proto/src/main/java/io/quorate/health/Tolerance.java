package io.quorate.health;

import io.quorate.health.Problem.Severity;
import io.quorate.model.ServerMembers;
import io.quorate.proto.ListStoresResponse;
import java.util.Optional;

/** Compares the failures that a cluster survives with those that it is meant to survive. Pure. */
record Tolerance(ListStoresResponse cluster, Majorities majorities, PlacementVoters voters) {
  /** Returns 0 if the listing lacks the PD group, or the cluster has no regions yet. */
  int intended() {
    if (cluster.getPlacementMembersCount() == 0
        || cluster.getReplication().getBootstrapStores() > 0) {
      return 0;
    }
    // A cluster that has lost a server is still meant to have it.
    long members = Math.max(
        Math.min(3, cluster.getPlacementPlan().getSize()),
        ServerMembers.of(cluster).stream()
            .filter(member -> member.getStoreId() != 0)
            .count());
    long replicas = Math.min(cluster.getReplication().getMaxReplicas(), members);
    return (int) Math.max(0, (Math.min(replicas, voters.intendedSize()) - 1) / 2);
  }

  int lacking() {
    return Math.max(0, intended() - majorities.failuresSurvived());
  }

  /**
   * Returns the warning, which leaves the cluster healthy.
   *
   * @param explained whether another warning names a process or a region that has failed
   */
  Optional<Problem> problem(boolean explained) {
    if (lacking() == 0) {
      return Optional.empty();
    }
    int survived = majorities.failuresSurvived();
    String fewer = "the cluster survives " + survived + (survived == 1 ? " failure" : " failures")
        + ", and is meant to survive " + intended() + ": ";
    int voting = majorities.placement().voters().size();
    String group =
        "only " + voting + (voting == 1 ? " placement driver votes" : " placement drivers vote");
    if (voting > 2 * intended()) {
      return explained
          ? Optional.empty()
          : warning(fewer + "some replicas are missing or behind", "quorate region list");
    } else if (!cluster.hasPlacementPlan()) {
      return warning(
          fewer + group + ". Upgrade all processes, or restart servers with --add-placement-driver",
          "quorate pd list");
    } else if (cluster.getPlacementPlan().getSize() <= 2 * intended()) {
      return warning(fewer + group, "quorate pd resize " + voters.intendedSize());
    }
    return voters.hasSuccessor()
        ? warning(fewer + group + ", and a server is starting another one", "quorate pd list")
        : warning(fewer + group + ". Add a server", "quorate server run --join …");
  }

  private static Optional<Problem> warning(String message, String command) {
    return Optional.of(new Problem(Severity.WARNING, message, command, /* early= */ true));
  }
}
