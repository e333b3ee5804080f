package io.quorate.region.membership;

import io.quorate.raft.ReplicaProgress;
import java.util.List;
import java.util.TreeSet;

/**
 * Replicas of a region with problems, as seen by the leader. Pure.
 *
 * @param down ids of replicas that have not responded for a long time, ascending
 * @param pending ids of replicas that lag or have not acknowledged any entry yet, ascending
 */
public record ReplicaHealth(List<Long> down, List<Long> pending) {
  public static final ReplicaHealth GOOD = new ReplicaHealth(List.of(), List.of());

  public ReplicaHealth {
    down = List.copyOf(down);
    pending = List.copyOf(pending);
  }

  /**
   * Evaluates the progress of the other replicas.
   *
   * @param applied applied index of the leader
   */
  static ReplicaHealth evaluate(List<ReplicaProgress> others, long applied, MoveLimits limits) {
    TreeSet<Long> down = new TreeSet<>();
    TreeSet<Long> pending = new TreeSet<>();
    for (ReplicaProgress other : others) {
      long id = other.replica().replica();
      if (other.silentMillis() >= limits.replicaDownAfter().toMillis()) {
        down.add(id);
      }
      if (!isCaughtUp(other, applied, limits)) {
        pending.add(id);
      }
    }
    return new ReplicaHealth(List.copyOf(down), List.copyOf(pending));
  }

  static boolean isCaughtUp(ReplicaProgress replica, long applied, MoveLimits limits) {
    // An empty replica matches at index 0 while it waits for its snapshot.
    return replica.matched() > 0 && applied - replica.matched() <= limits.promoteLag();
  }
}
