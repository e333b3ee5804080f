package io.quorate.raft.host.election;

import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicaId;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/** Decides when each replica starts a pre-vote after the leader's store has failed, and how long it waits for an election. Stateless. */
public final class CampaignOrder {
  /** Time for one replica to ask the others for their pre-votes. */
  public static final long TURN_MILLIS = 100;

  /** Time for a candidate to win the election, including the fsync of the votes. */
  public static final long ELECTION_MILLIS = 500;

  /** After this time, only the election timeouts start further elections. */
  static final long LAST_TURN_MILLIS = 3_000;

  private static final int MAX_DOUBLINGS = 4;

  /** What a replica does at its turn. */
  public enum Step {
    PRE_VOTE,
    /** An election is in progress. */
    WAIT,
    END
  }

  private CampaignOrder() {}

  /**
   * Decides what a replica does at its turn.
   *
   * @param place of the replica in the order; it keeps two candidates with a split vote from starting again together
   * @param electingMillis time since this replica became a candidate or supported another one; empty if it did neither
   * @param waitedMillis time since the failure
   */
  public static Step step(int place, OptionalLong electingMillis, long waitedMillis) {
    if (waitedMillis > LAST_TURN_MILLIS) {
      return Step.END;
    }
    return electingMillis.isPresent()
            && electingMillis.getAsLong() < ELECTION_MILLIS + 2 * TURN_MILLIS * place
        ? Step.WAIT
        : Step.PRE_VOTE;
  }

  /**
   * Returns whether a replica refuses the pre-votes of others whose logs are no longer than its own. Two pre-votes that cross
   * would both succeed, and split the vote.
   */
  public static boolean refusesPreVotes(int place, long waitedMillis) {
    return place == 0 && waitedMillis < ELECTION_MILLIS;
  }

  /**
   * Returns whether a replica that has just refused a candidate starts a pre-vote without waiting for its turn.
   *
   * @param preVoteMillis time since its own last pre-vote
   * @param electingMillis see {@link #step}
   */
  public static boolean overtakes(OptionalLong preVoteMillis, OptionalLong electingMillis) {
    return preVoteMillis.orElse(TURN_MILLIS) >= TURN_MILLIS
        && electingMillis.orElse(ELECTION_MILLIS) >= ELECTION_MILLIS;
  }

  /**
   * Returns the factor for a replica's election timeouts. An election needs several syncs in a row. If they take longer than the
   * timeout, each election would be interrupted by the next one.
   *
   * @param terms that have begun since the replica last knew a leader. Failed pre-votes begin none
   */
  public static long backoff(long terms) {
    return 1L << Math.max(0, Math.min(terms - 1, MAX_DOUBLINGS));
  }

  /**
   * Returns the place of a replica in the order, from 0; empty if it cannot be elected. All replicas of a group compute the same
   * order. The order differs between groups, so that their leaders are spread over the stores.
   */
  public static OptionalInt place(
      GroupId group, List<ReplicaId> voters, long lostStore, ReplicaId self) {
    List<ReplicaId> successors = voters.stream()
        .filter(voter -> voter.store() != lostStore)
        .sorted(Comparator.comparingLong(ReplicaId::replica))
        .toList();
    int index = successors.indexOf(self);
    if (index < 0) {
      return OptionalInt.empty();
    }
    int first = new SplittableRandom(group.value()).nextInt(successors.size());
    return OptionalInt.of(Math.floorMod(index - first, successors.size()));
  }
}
