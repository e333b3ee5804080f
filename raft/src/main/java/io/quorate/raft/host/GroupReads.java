package io.quorate.raft.host;

import io.quorate.proto.GroupTerm;
import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.Witness;
import io.quorate.raft.host.read.Quorum;
import io.quorate.raft.host.read.ReadIndexService;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Connects the ReadIndex rounds of a replica to its Raft state and to the other stores.
 * Thread-safe.
 */
final class GroupReads implements ReadIndexService.Group {
  private final Group group;
  private final HostParts host;

  GroupReads(Group group, HostParts host) {
    this.group = group;
    this.host = host;
  }

  @Override
  public GroupId id() {
    return group.id();
  }

  @Override
  public ReplicaId self() {
    return group.self();
  }

  @Override
  public long committedIndex() {
    return group.committedIndex();
  }

  @Override
  public Quorum quorum() {
    return group.quorum();
  }

  @Override
  public Optional<Long> leadingTerm() {
    long term = group.leadership().leadingTerm();
    return term > 0 && group.hasStarted() ? Optional.of(term) : Optional.empty();
  }

  @Override
  public boolean knowsLaterTerm(long term) {
    return group.highestVoteTerm() > term;
  }

  @Override
  public void requestConfirmation(
      ReplicaId voter, GroupTerm query, long round, Consumer<Boolean> onResponse) {
    host.transport().link(voter.store()).confirm(query, round, onResponse);
  }

  /**
   * Returns the word of this replica, if it is a follower that can complete its leader's majority.
   */
  Optional<Witness> witness() {
    List<ReplicaId> voters = group.membership().voters();
    boolean counts = group.ready()
        && group.ended().isEmpty()
        && host.participation().isFull()
        && voters.size() <= 3
        && voters.contains(self());
    return counts && leadingTerm().isEmpty()
        ? Optional.of(new Witness(self(), group.highestVoteTerm()))
        : Optional.empty();
  }

  @Override
  public void onRoundRequested(List<ReplicaId> voters) {
    voters.forEach(voter -> host.transport().link(voter.store()).flush());
  }

  @Override
  public void inProgress(boolean any) {
    host.roundInProgress(group, any);
  }

  /** Returns whether this replica refuses to confirm the leadership of another store's replica. */
  boolean refuses(GroupTerm request) {
    return !group.ready()
        || request.getReplicaId() != self().replica()
        || knowsLaterTerm(request.getTerm());
  }
}
