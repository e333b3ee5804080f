package io.quorate.region.serve;

import io.quorate.model.Bytes;
import io.quorate.raft.GroupId;
import io.quorate.raft.Leadership;
import io.quorate.raft.LogEntry;
import io.quorate.raft.Membership;
import io.quorate.raft.MembershipChange;
import io.quorate.raft.ReadPoint;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.StateMachine;
import io.quorate.raft.WriteDelay;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.codec.ControlCodec;
import io.quorate.region.command.codec.LogCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The log of one replica, controlled by the test: it applies entries and completes ReadIndex
 * requests only on command.
 */
public final class HeldBackLog implements ReplicatedLog<EntryResult> {
  static final long TERM = 3;

  private final ReplicaId self;
  private final StateMachine<EntryResult> machine;
  private final ArrayDeque<CompletableFuture<ReadPoint>> barriers = new ArrayDeque<>();
  private final List<Integer> proposed = new ArrayList<>();
  private final ArrayDeque<Runnable> commits = new ArrayDeque<>();
  private long index = 1;
  boolean diskBehind;

  public HeldBackLog(ReplicaId self, StateMachine<EntryResult> machine) {
    this.self = self;
    this.machine = machine;
  }

  @Override
  public Optional<WriteDelay> proposalDelay() {
    return diskBehind ? Optional.of(WriteDelay.LEADER_DISK) : Optional.empty();
  }

  void lead() {
    machine.onLeading(TERM);
  }

  void stopLeading() {
    machine.onLeadershipLost(TERM);
  }

  /** Applies an entry as if it was committed. */
  EntryResult apply(byte[] data) {
    return apply(data, TERM);
  }

  /** Same, for an entry of the leader of this term. */
  EntryResult apply(byte[] data, long term) {
    return machine.apply(List.of(new LogEntry(++index, term, Bytes.wrap(data)))).get(0);
  }

  /** Returns the number of pending ReadIndex requests. */
  int waiting() {
    return barriers.size();
  }

  /** Commits all proposals and ends all ReadIndex requests, also those that this causes. */
  void completeAll() {
    while (!commits.isEmpty() || !barriers.isEmpty()) {
      if (commits.isEmpty()) {
        endBarrier();
      } else {
        commit();
      }
    }
  }

  void endBarrier() {
    barriers.remove().complete(new ReadPoint(TERM, index));
  }

  @Override
  public GroupId group() {
    return new GroupId(1);
  }

  @Override
  public ReplicaId self() {
    return self;
  }

  @Override
  public Leadership leadership() {
    return new Leadership(TERM, Optional.of(self), true);
  }

  @Override
  public Membership membership() {
    return Membership.ofVoters(List.of(self));
  }

  @Override
  public long appliedIndex() {
    return index;
  }

  /** Returns the number of commands in each proposed entry. */
  List<Integer> proposed() {
    return proposed;
  }

  /** Commits and applies the first pending proposal. */
  void commit() {
    commits.remove().run();
  }

  /** Commits and applies proposals until none is pending. */
  void commitAll() {
    while (!commits.isEmpty()) {
      commit();
    }
  }

  @Override
  public CompletableFuture<EntryResult> propose(byte[] data, long expectedTerm) {
    proposed.add(
        ControlCodec.isControl(data) ? 0 : LogCodec.decode(data).commands().size());
    CompletableFuture<EntryResult> result = new CompletableFuture<>();
    commits.add(() -> result.complete(apply(data)));
    return result;
  }

  @Override
  public CompletableFuture<ReadPoint> readIndex() {
    CompletableFuture<ReadPoint> barrier = new CompletableFuture<>();
    barriers.add(barrier);
    return barrier;
  }

  @Override
  public CompletableFuture<Membership> change(MembershipChange change) {
    throw new AssertionError("nobody changes the members");
  }

  @Override
  public CompletableFuture<Void> transferLeadership(ReplicaId to) {
    throw new AssertionError("nobody hands over");
  }

  @Override
  public void campaign() {}
}
