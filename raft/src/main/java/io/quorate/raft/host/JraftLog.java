package io.quorate.raft.host;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.Task;
import io.quorate.model.Bytes;
import io.quorate.raft.GroupId;
import io.quorate.raft.Leadership;
import io.quorate.raft.LogException;
import io.quorate.raft.LogException.Kind;
import io.quorate.raft.LogListener;
import io.quorate.raft.Membership;
import io.quorate.raft.MembershipChange;
import io.quorate.raft.ReadPoint;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicaProgress;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.SettledLeader;
import io.quorate.raft.Witness;
import io.quorate.raft.WriteDelay;
import io.quorate.raft.host.election.Participation;
import io.quorate.raft.host.read.Quorum;
import io.quorate.raft.storage.CommitIndexFile;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The log of one replica, implemented with jraft. Thread-safe; never blocks. */
final class JraftLog<R> implements ReplicatedLog<R> {
  private final Group group;
  private final GroupNode node;
  private final RaftConfig config;
  /**
   * Runs calls that take the node's lock. A vote may hold this lock while it blocks on disk I/O.
   */
  private final Executor waiting;

  private final GroupChanges changes;
  private final Participation participation;
  private final CommitIndexFile commits;

  /** Set by {@link CommitReplay}. For the only voter of a group, jraft takes the end of its log. */
  private final long committedAtStart;

  JraftLog(Group group, HostParts host) {
    this.group = group;
    this.node = group.node();
    this.config = host.config();
    this.waiting = host.elections();
    this.participation = host.participation();
    this.commits = host.database().commits();
    this.committedAtStart = group.committedIndex();
    this.changes = new GroupChanges(group, waiting, host.timers(), config.electionTimeout());
  }

  @Override
  public GroupId group() {
    return group.id();
  }

  @Override
  public ReplicaId self() {
    return group.self();
  }

  @Override
  public Leadership leadership() {
    Leadership known = group.leadership().now();
    boolean lost =
        known.leader().isPresent() && group.elections().suspects(known.leader().get());
    return lost || isSuspended()
        ? new Leadership(group.highestVoteTerm(), Optional.empty(), false)
        : known;
  }

  @Override
  public CompletableFuture<Void> awaitElection() {
    return group.elections().awaitElection();
  }

  @Override
  public boolean isSuspended() {
    // The only voter of a group continues as far as it can, since no other can take over.
    return participation.isStalled() && !membership().voters().equals(List.of(self()));
  }

  @Override
  public Optional<WriteDelay> proposalDelay() {
    if (group.unsynced().isFull()) {
      return Optional.of(WriteDelay.LEADER_DISK);
    }
    return group.followers().catchUp().delays(System.nanoTime())
        ? Optional.of(WriteDelay.LEARNER)
        : Optional.empty();
  }

  @Override
  public Membership membership() {
    return group.membership();
  }

  @Override
  public long appliedIndex() {
    return group.appliedIndex();
  }

  @Override
  public boolean isReplaying() {
    return group.appliedIndex() < committedAtStart;
  }

  @Override
  public void saveHint(Bytes hint) {
    if (group.ended().isEmpty()) {
      commits.setHint(group.id(), hint);
    }
  }

  @Override
  public Bytes savedHint() {
    return commits.read(group.id()).hint();
  }

  @Override
  public CompletableFuture<R> propose(byte[] data, long expectedTerm) {
    Optional<LogException> refusal = refusal(data, expectedTerm);
    if (refusal.isPresent()) {
      return CompletableFuture.failedFuture(refusal.get());
    }
    Optional<Proposal<R>> started = group.proposals().begin(data.length);
    if (started.isEmpty()) {
      return failed(
          Kind.BUSY, "too many proposals are pending, or they fill the memory for log entries");
    }
    Proposal<R> proposal = started.get();
    group.followers().catchUp().onProposed(data.length, System.nanoTime());
    group.listener().beforeAppend();
    String stopped = "group=" + group.id() + " is stopped";
    if (!node.tryApply(new Task(ByteBuffer.wrap(data), proposal, expectedTerm))) {
      proposal.fail(new LogException(Kind.INDETERMINATE, stopped));
    }
    group.proposals().handed(proposal, stopped);
    return proposal.response();
  }

  private Optional<LogException> refusal(byte[] data, long expectedTerm) {
    Optional<String> ended = group.ended();
    if (ended.isPresent()) {
      return Optional.of(new LogException(Kind.REFUSED, ended.get()));
    }
    if (data.length > config.maxEntryBytes()) {
      return Optional.of(new LogException(
          Kind.REFUSED, data.length + " bytes exceed the limit of " + config.maxEntryBytes()));
    }
    if (data.length == 0) {
      return Optional.of(new LogException(Kind.REFUSED, "a log entry must not be empty"));
    }
    if (expectedTerm < 1) {
      return Optional.of(new LogException(Kind.STALE_TERM, "invalid term " + expectedTerm));
    }
    return Optional.empty();
  }

  @Override
  public CompletableFuture<ReadPoint> readIndex() {
    return group
        .ended()
        .map(reason -> JraftLog.<ReadPoint>failed(Kind.REFUSED, reason))
        .orElseGet(() -> group.readIndexService().arrive());
  }

  @Override
  public CompletableFuture<ReadPoint> readIndex(Set<Witness> witnesses) {
    return group.ended().isPresent() ? readIndex() : group.readIndexService().arrive(witnesses);
  }

  @Override
  public Optional<SettledLeader> settled() {
    // A proposal is pending before it is in the log, so the log is checked after the proposals.
    if (!group.proposals().isEmpty()) {
      return Optional.empty();
    }
    Quorum quorum = group.quorum();
    // jraft leaves a joint configuration by itself. The second look at the configuration excludes a
    // change that has ended in between.
    return group
        .sleep()
        .settled()
        .filter(end -> quorum.sets().size() == 1
            && quorum.voters().contains(self())
            && quorum.equals(group.quorum())
            && confirms(end.term()))
        .map(end -> new SettledLeader(end.term(), quorum.voters()));
  }

  @Override
  public boolean confirms(long term) {
    return group.ready()
        && group.ended().isEmpty()
        && participation.follows(term)
        && group.highestVoteTerm() <= term;
  }

  @Override
  public void setListener(LogListener listener) {
    group.setListener(listener);
  }

  @Override
  public CompletableFuture<Membership> change(MembershipChange change) {
    return changeJointly(List.of(change));
  }

  @Override
  public CompletableFuture<Membership> changeJointly(List<MembershipChange> together) {
    return changes.begin(together);
  }

  @Override
  public List<ReplicaProgress> progress() {
    return group.followers().progress();
  }

  @Override
  public void sendCommitIndex(long store) {
    waiting.execute(() -> group.followers().sendCommitIndex(store));
  }

  @Override
  public CompletableFuture<Void> transferLeadership(ReplicaId to) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    waiting.execute(() -> guarded(done, () -> {
      group.sleep().wake();
      Status status = node.transferLeadershipTo(group.peers().toPeer(to));
      if (status.isOk()) {
        done.complete(null);
      } else {
        done.completeExceptionally(JraftStatusMapper.ofTransfer(status));
      }
    }));
    return done;
  }

  @Override
  public void campaign() {
    waiting.execute(group.elections()::campaign);
  }

  /**
   * Converts exceptions of jraft into failures: the group has stopped, or its current state does
   * not allow the request.
   */
  private void guarded(CompletableFuture<?> response, Runnable work) {
    try {
      work.run();
    } catch (IllegalStateException | IllegalArgumentException e) {
      response.completeExceptionally(
          new LogException(Kind.REFUSED, String.valueOf(e.getMessage())));
    }
  }

  private static <T> CompletableFuture<T> failed(Kind kind, String reason) {
    return CompletableFuture.failedFuture(new LogException(kind, reason));
  }
}
