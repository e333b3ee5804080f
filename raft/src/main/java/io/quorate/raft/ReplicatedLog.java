package io.quorate.raft;

import io.quorate.model.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * One replica of a group's log. Regions and PD use this interface. jraft implements it in
 * production, and a simulated log in tests.
 *
 * <p>Thread-safe; no method blocks. Futures complete on Raft threads. Dependent code must be short
 * or use its own executor.
 *
 * @param <R> type of the state machine's results
 */
public interface ReplicatedLog<R> {
  GroupId group();

  ReplicaId self();

  Leadership leadership();

  Membership membership();

  /**
   * Returns whether this replica takes no part in its group for now, because the disk of its store
   * is stalled. It is not the leader meanwhile, and its proposals and callbacks may wait as long as
   * the disk does.
   */
  default boolean isSuspended() {
    return false;
  }

  /**
   * Returns whether proposals should wait for a replica that is behind. Entries that wait for this
   * replica's disk would otherwise fill the memory of all groups, and a learner might never catch
   * up.
   *
   * @hidden
   */
  default boolean shouldDelayProposals() {
    return proposalDelay().isPresent();
  }

  /**
   * Returns why proposals {@linkplain #shouldDelayProposals should wait}; empty if they need not.
   *
   * @hidden
   */
  default Optional<WriteDelay> proposalDelay() {
    return Optional.empty();
  }

  /** Returns the progress of the other replicas; empty unless this replica is the leader. */
  default List<ReplicaProgress> progress() {
    return List.of();
  }

  /** Returns the index of the last applied entry, including no-op and membership entries. */
  long appliedIndex();

  /**
   * Returns whether this replica has started with an older state than it had before a crash, and
   * still applies the entries in between. It needs no leader for that.
   *
   * @hidden
   */
  default boolean isReplaying() {
    return false;
  }

  /**
   * Saves up to 32 bytes on this replica, outside of the log. A crash may lose the hints of the
   * last second.
   *
   * @hidden
   */
  default void saveHint(Bytes hint) {}

  /**
   * Returns the last saved hint, also after a restart; empty if there is none.
   *
   * @hidden
   */
  default Bytes savedHint() {
    return Bytes.EMPTY;
  }

  /**
   * Proposes an entry in the given term only. Entries from one thread are appended in the order of
   * the calls.
   *
   * @param data not empty, at most the host's limit for one entry
   * @param expectedTerm the term for which the entry was created; it is rejected in any other term
   * @return the state machine's result after the entry is applied on this replica; fails with
   *     {@link LogException}
   */
  CompletableFuture<R> propose(byte[] data, long expectedTerm);

  /**
   * Confirms with a majority that this replica is the leader, in a round that starts after this
   * call. Then waits until everything committed by that time is applied (Raft dissertation, 6.4).
   * Rounds are shared by calls and groups.
   */
  CompletableFuture<ReadPoint> readIndex();

  /**
   * Same as {@link #readIndex()} for reads that each bring one of these witnesses. It proves the
   * leadership for the time at which the witness was read, and not for the time of this call.
   *
   * @hidden
   */
  default CompletableFuture<ReadPoint> readIndex(Set<Witness> witnesses) {
    return readIndex();
  }

  /**
   * Returns this replica's term and voters if it is a settled leader. May wait briefly for the
   * log's lock.
   *
   * @hidden
   */
  default Optional<SettledLeader> settled() {
    return Optional.empty();
  }

  /**
   * Returns whether this replica runs and has not voted in a term after this one. It is the answer
   * of a voter in a ReadIndex round.
   *
   * @hidden
   */
  default boolean confirms(long term) {
    return false;
  }

  /**
   * Sets the only listener. An implementation of {@link #settled} or {@link #confirms} must call
   * it.
   *
   * @hidden
   */
  default void setListener(LogListener listener) {}

  /**
   * Changes the membership. The future completes when the change is committed and applied on this
   * replica. A second concurrent change is rejected as BUSY. A change that is already in effect has
   * no further effect. A change of the voters is REFUSED unless a majority of the new voters
   * responds to this replica.
   */
  CompletableFuture<Membership> change(MembershipChange change);

  /**
   * Like {@link #change}, for promotions and removals that take effect together, by joint consensus
   * (Raft dissertation, 4.3). No membership between the old and the new one ever decides.
   *
   * @hidden
   */
  default CompletableFuture<Membership> changeJointly(List<MembershipChange> changes) {
    return changes.size() == 1
        ? change(changes.get(0))
        : CompletableFuture.failedFuture(
            new LogException(LogException.Kind.REFUSED, "this log changes one replica at a time"));
  }

  /**
   * Sends the commit index to the replicas on that store now, not with the next entry or heartbeat.
   * Has no effect unless this replica is the leader. The message may be lost.
   */
  default void sendCommitIndex(long store) {}

  /**
   * Asks another replica to campaign. The future completes when the request was sent;
   * {@link #leadership()} shows whether the replica was elected.
   */
  CompletableFuture<Void> transferLeadership(ReplicaId to);

  /**
   * Starts an election immediately instead of after an election timeout. For a new group whose
   * first leader is already chosen.
   */
  void campaign();

  /**
   * Reports that a request needs the group's leader, which this replica is not. The replica wakes
   * if it sleeps, and a group that waits for its first election has it before others.
   *
   * @return completes when a failed leader has been replaced, or half a second after the failure;
   *     is complete if no leader has failed. It is shared, and must not be completed or cancelled
   */
  default CompletableFuture<Void> awaitElection() {
    return CompletableFuture.completedFuture(null);
  }
}
