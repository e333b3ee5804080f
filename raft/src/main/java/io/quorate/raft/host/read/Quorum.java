package io.quorate.raft.host.read;

import io.quorate.raft.ReplicaId;
import io.quorate.raft.Witness;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Determines majorities of one set of voters, or of both sets during a joint configuration (Raft
 * paper, 6).
 *
 * @param sets none of them is empty
 */
public record Quorum(List<List<ReplicaId>> sets) {
  boolean reachedBy(Set<ReplicaId> yes) {
    // Without streams: every ReadIndex round calls this method several times.
    for (List<ReplicaId> voters : sets) {
      if (count(voters, yes) * 2 <= voters.size()) {
        return false;
      }
    }
    return !sets.isEmpty();
  }

  /** Returns whether a replica and the voters that pass the test are a majority. */
  public boolean reachedWith(ReplicaId self, Predicate<ReplicaId> counts) {
    return reachedBy(voters().stream()
        .filter(voter -> voter.equals(self) || counts.test(voter))
        .collect(Collectors.toSet()));
  }

  /**
   * Returns whether there are witnesses, and each has seen this term and is a majority together
   * with the leader.
   */
  public boolean isConfirmedByEach(Set<Witness> witnesses, ReplicaId leader, long term) {
    for (Witness witness : witnesses) {
      if (witness.term() != term
          || witness.replica().equals(leader)
          || !reachedBy(Set.of(leader, witness.replica()))) {
        return false;
      }
    }
    return !witnesses.isEmpty();
  }

  /** Returns whether a majority is impossible after these rejections. */
  boolean deniedBy(Set<ReplicaId> no) {
    return sets.isEmpty()
        || sets.stream()
            .anyMatch(voters -> (voters.size() - count(voters, no)) * 2 <= voters.size());
  }

  /** Returns the voters of all sets without duplicates. */
  public List<ReplicaId> voters() {
    return sets.size() == 1
        ? sets.get(0)
        : sets.stream().flatMap(Collection::stream).distinct().toList();
  }

  private static int count(List<ReplicaId> voters, Set<ReplicaId> among) {
    int count = 0;
    for (ReplicaId voter : voters) {
      count += among.contains(voter) ? 1 : 0;
    }
    return count;
  }
}
