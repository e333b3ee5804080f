package io.quorate.raft.host;

import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicaId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides the order in which replicas start an election after the leader's store has failed.
 * Stateless.
 */
final class CampaignOrder {
  /**
   * Time for one replica to win the election, including the fsync of its vote. Shorter than an
   * election timeout.
   */
  static final long TURN_MILLIS = 250;

  /** Additional time for a candidate that has received the vote of this replica. */
  static final long EXTRA_MILLIS = 500;

  /** After this time, a replica no longer waits for other candidates. */
  static final long LAST_TURN_MILLIS = 2_000;

  /** What a replica does at its turn. */
  enum Step {
    CAMPAIGN,
    /** Another turn follows after {@link #EXTRA_MILLIS}. */
    WAIT,
    /** The group has a new leader. */
    END
  }

  private CampaignOrder() {}

  /**
   * Decides what a replica does at its turn. A candidate with a shorter log raises the term and makes the replica forget
   * its leader, but does not get its vote. The replica then campaigns: otherwise the group would wait for an election
   * timeout.
   *
   * @param lost leader on the failed store
   * @param leader leader that the replica knows now
   * @param voted whether the replica has voted in a new term since this turn was scheduled
   * @param waitedMillis time since the failure
   */
  static Step step(ReplicaId lost, Optional<ReplicaId> leader, boolean voted, long waitedMillis) {
    if (leader.isPresent() && !leader.get().equals(lost)) {
      return Step.END;
    }
    return voted && waitedMillis <= LAST_TURN_MILLIS ? Step.WAIT : Step.CAMPAIGN;
  }

  /**
   * Returns how long this replica waits before it starts an election; empty if it cannot be elected. All replicas of a
   * group compute the same order. The order differs between groups, so that their leaders are spread over the stores.
   *
   * @param jitter added to the delay, 0 to a few tens of milliseconds
   */
  static OptionalLong delayMillis(
      GroupId group, List<ReplicaId> voters, long lostStore, ReplicaId self, long jitter) {
    List<ReplicaId> successors = voters.stream()
        .filter(voter -> voter.store() != lostStore)
        .sorted((a, b) -> Long.compare(a.replica(), b.replica()))
        .toList();
    int place = successors.indexOf(self);
    if (place < 0) {
      return OptionalLong.empty();
    }
    int first = (int) Long.remainderUnsigned(group.value(), successors.size());
    int turn = Math.floorMod(place - first, successors.size());
    return OptionalLong.of(turn * TURN_MILLIS + jitter);
  }
}
