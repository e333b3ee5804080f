package io.quorate.raft.host.election;

import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicaId;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/**
 * Decides when each replica starts a pre-vote after the leader's store has failed, and how long it
 * waits for an election. Immutable.
 *
 * @param roundTripMillis the measured time to the farthest voter
 */
public record CampaignOrder(long roundTripMillis) {
  private static final long LOCAL_SLOT_MILLIS = 100;

  /** Includes the fsync of the votes. */
  static final long LOCAL_ELECTION_MILLIS = 500;

  /** A longer sample shows a paused or overloaded store, not a distance. */
  private static final long ROUND_TRIP_MAX_MILLIS = 500;

  /** A lost packet delays heartbeats by several round trips. */
  private static final int ROUND_TRIPS_PER_TIMEOUT = 10;

  /** After this time, only the election timeouts start further elections. */
  static final long LAST_SLOT_MILLIS = 3_000;

  private static final int MAX_DOUBLINGS = 4;

  /** What a replica does at its turn. */
  public enum Step {
    PRE_VOTE,
    /** An election is in progress. */
    WAIT,
    END
  }

  public CampaignOrder {
    roundTripMillis = Math.min(roundTripMillis, ROUND_TRIP_MAX_MILLIS);
  }

  /** Returns the time for one replica to ask the others for their pre-votes. */
  public long slotMillis() {
    return LOCAL_SLOT_MILLIS + roundTripMillis;
  }

  /** Returns the time for a candidate to win the pre-vote and the election. */
  public long electionMillis() {
    return LOCAL_ELECTION_MILLIS + 2 * roundTripMillis;
  }

  /**
   * Returns whether a follower whose election timeout has passed still waits, because the timeout
   * is too short for the distance.
   */
  public boolean waitsForDistantLeader(long silentMillis, long timeoutMillis) {
    return silentMillis >= timeoutMillis
        && silentMillis < ROUND_TRIPS_PER_TIMEOUT * roundTripMillis;
  }

  /**
   * Decides what a replica does at its turn.
   *
   * @param place of the replica in the order; it keeps two candidates with a split vote from
   *     starting again together
   * @param electingMillis time since this replica became a candidate or supported another one;
   *     empty if it did neither
   * @param waitedMillis time since the failure
   */
  public Step step(int place, OptionalLong electingMillis, long waitedMillis) {
    if (waitedMillis > LAST_SLOT_MILLIS) {
      return Step.END;
    }
    return electingMillis.isPresent()
            && electingMillis.getAsLong() < electionMillis() + 2 * slotMillis() * place
        ? Step.WAIT
        : Step.PRE_VOTE;
  }

  /**
   * Returns whether a replica refuses the pre-votes of others whose logs are no longer than its
   * own. Two pre-votes that cross would both succeed, and split the vote.
   */
  public boolean refusesPreVotes(int place, long waitedMillis) {
    return place == 0 && waitedMillis < electionMillis();
  }

  /**
   * Returns whether a replica that has just refused a candidate starts a pre-vote without waiting
   * for its turn.
   *
   * @param preVoteMillis time since its own last pre-vote
   * @param electingMillis see {@link #step}
   */
  public boolean overtakes(OptionalLong preVoteMillis, OptionalLong electingMillis) {
    return preVoteMillis.orElse(Long.MAX_VALUE) >= slotMillis()
        && electingMillis.orElse(Long.MAX_VALUE) >= electionMillis();
  }

  /**
   * Returns the factor for a replica's election timeouts. An election needs several syncs in a row.
   * If they take longer than the timeout, each election would be interrupted by the next one.
   *
   * @param terms that have begun since the replica last knew a leader. Failed pre-votes begin none
   */
  public static long backoff(long terms) {
    return 1L << Math.max(0, Math.min(terms - 1, MAX_DOUBLINGS));
  }

  /**
   * Returns the place of a replica in the order, from 0; empty if it cannot be elected. All
   * replicas of a group compute the same order. The order differs between groups, so that their
   * leaders are spread over the stores.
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
