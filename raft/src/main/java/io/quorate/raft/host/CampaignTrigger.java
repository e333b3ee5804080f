package io.quorate.raft.host;

import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.Message;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.election.CampaignOrder;
import io.quorate.raft.host.election.Participation;
import io.quorate.raft.host.timer.GroupTimers;
import io.quorate.raft.jraft.JraftFields;
import io.quorate.raft.sleep.Sleep;
import io.quorate.raft.sleep.StoreLiveness;
import io.quorate.raft.sleep.WakeReason;
import io.quorate.raft.storage.SharedMetaStorage;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts elections of one replica without an election timeout: on request, after its start, or
 * after the leader's store has failed ({@link CampaignOrder}). Thread-safe.
 *
 * <p>A refused connection is only a hint. The replica then treats the leader's lease as expired and
 * starts a pre-vote, which fails while a majority still receives the leader's heartbeats.
 */
final class CampaignTrigger {
  private static final Logger LOG = LoggerFactory.getLogger(CampaignTrigger.class);
  private static final CompletableFuture<Void> NO_ELECTION =
      CompletableFuture.completedFuture(null);

  /** The replacement of one leader. */
  private static final class Failover {
    final ReplicaId lost;
    final int place;
    final CampaignOrder order;
    final long sinceMillis = GroupSleep.now();
    /** Completed at the end, or when requests must not wait any longer. */
    final CompletableFuture<Void> waited = new CompletableFuture<>();

    volatile OptionalLong preVoteMillis = OptionalLong.empty();

    Failover(ReplicaId lost, int place, CampaignOrder order) {
      this.order = order;
      this.lost = lost;
      this.place = place;
    }
  }

  private final Group group;
  private final GroupNode node;
  private final SharedMetaStorage meta;
  private final GroupTimers timers;
  private final GroupTimeouts timeouts;
  private final HostParts host;
  private final Participation participation;
  private final AtomicReference<@Nullable Failover> failover = new AtomicReference<>();

  /**
   * When this replica last granted a pre-vote or a vote. It may do so before it notices the failure
   * itself.
   */
  private volatile OptionalLong supportMillis = OptionalLong.empty();

  CampaignTrigger(
      Group group,
      SharedMetaStorage meta,
      GroupTimers timers,
      GroupTimeouts timeouts,
      HostParts host) {
    this.group = group;
    this.node = group.node();
    this.meta = meta;
    this.timers = timers;
    this.timeouts = timeouts;
    this.host = host;
    this.participation = host.participation();
  }

  /** Starts an election immediately, without a pre-vote. Blocks on disk I/O. */
  void campaign() {
    if (!group.ready() || !node.getNodeState().isActive() || !participation.isFull()) {
      return;
    }
    TimeoutNowRequest now = TimeoutNowRequest.newBuilder()
        .setGroupId(node.getGroupId())
        .setServerId(group.peer().toString())
        .setPeerId(group.peer().toString())
        .setTerm(group.highestVoteTerm())
        .build();
    Message refusal = node.handleTimeoutNowRequest(
        now,
        new RpcRequestClosure(
            IgnoredResponseContext.INSTANCE, TimeoutNowResponse.getDefaultInstance()));
    if (refusal != null) {
      LOG.debug("election not started: group={} state={}", group.id(), node.getNodeState());
    }
  }

  /** Wakes the replica, and starts an election if its group needs one. */
  void wake(WakeReason reason) {
    Sleep sleep = group.sleep().state();
    boolean starting = sleep.isStarting();
    sleep.wake(reason, GroupSleep.now());
    if (starting && meta.votedFor(group.self())) {
      preVote();
    }
    checkLeaderStore();
  }

  /** See {@link ReplicatedLog#awaitElection}. */
  CompletableFuture<Void> awaitElection() {
    wake(WakeReason.LEADER_LOST);
    Failover current = failover.get();
    return current == null ? NO_ELECTION : current.waited;
  }

  /** Starts a failover if this replica follows a leader whose store refuses connections. */
  void checkLeaderStore() {
    group
        .leadership()
        .leader()
        .filter(leader -> host.liveness().isRefusing(leader.store()))
        .ifPresent(this::replace);
  }

  /**
   * Starts a failover if the leader and its store have been silent for the election timeout.
   * jraft's own timer notices that up to two timeouts later.
   */
  void checkLeaderSilence(long now) {
    group
        .leadership()
        .leader()
        .filter(leader -> !leader.equals(group.self())
            && host.liveness().epoch(leader.store(), now) == StoreLiveness.DOWN
            && now - JraftFields.leaderContact(node)
                >= host.config().electionTimeout().toMillis()
            && !timeouts.postponesElection())
        .ifPresent(this::replace);
  }

  private void replace(ReplicaId leader) {
    if (group.ready()) {
      CampaignOrder.place(group.id(), group.membership().voters(), leader.store(), group.self())
          .ifPresent(place -> begin(new Failover(leader, place, timeouts.order())));
    }
  }

  private void begin(Failover next) {
    if (!failover.compareAndSet(null, next)) {
      return;
    }
    LOG.debug("the leader's store is down: group={} leader={}", group.id(), next.lost);
    host.timers().later(next.order.electionMillis(), () -> next.waited.complete(null));
    if (next.place == 0) {
      campaignInSlot(next);
    } else {
      host.timers().later(next.place * next.order.slotMillis(), () -> campaignInSlot(next));
    }
  }

  private void campaignInSlot(Failover current) {
    if (failover.get() != current) {
      return;
    }
    long now = GroupSleep.now();
    boolean replaced = node.getNodeState() == State.STATE_LEADER
        || group
            .leadership()
            .leader()
            .filter(leader -> !leader.equals(current.lost))
            .isPresent();
    CampaignOrder.Step step = replaced || !group.ready()
        ? CampaignOrder.Step.END
        : current.order.step(current.place, electing(current, now), now - current.sinceMillis);
    if (step == CampaignOrder.Step.END) {
      failover.compareAndSet(current, null);
      current.waited.complete(null);
      return;
    }
    if (step == CampaignOrder.Step.PRE_VOTE) {
      current.preVoteMillis = OptionalLong.of(now);
      preVote();
    }
    host.timers().later(2 * current.order.slotMillis(), () -> campaignInSlot(current));
  }

  private OptionalLong electing(Failover current, long now) {
    return age(
        node.getNodeState() == State.STATE_CANDIDATE ? current.preVoteMillis : supportMillis, now);
  }

  private static OptionalLong age(OptionalLong since, long now) {
    return since.isPresent() ? OptionalLong.of(now - since.getAsLong()) : since;
  }

  private void preVote() {
    if (participation.isFull() && node.getNodeState() != State.STATE_LEADER) {
      expireLeader();
      timers.expireNow();
    }
  }

  private void expireLeader() {
    JraftFields.setLeaderContact(
        node, GroupSleep.now() - host.config().electionTimeout().toMillis());
  }

  /** Handles another replica's request for a pre-vote or a vote. Blocks on disk I/O. */
  Message vote(RequestVoteRequest request) {
    // The candidate may have noticed the failure a moment earlier.
    Optional<ReplicaId> leader = group.leadership().leader();
    if (leader.isPresent() && host.liveness().isDisconnected(leader.get().store())) {
      expireLeader();
    }
    if (group.membership().learners().contains(group.self())
        && group.quorum().voters().contains(group.self())) {
      // Its promotion is not applied yet, and it may have the only log that can win.
      node.watchLeader();
    }
    Failover current = failover.get();
    Message response;
    if (request.getPreVote() && current != null && precedes(current, request)) {
      response = RequestVoteResponse.newBuilder()
          .setTerm(group.highestVoteTerm())
          .setGranted(false)
          .build();
    } else {
      response = group.votes().respond(request);
    }
    long now = GroupSleep.now();
    if (response instanceof RequestVoteResponse vote && vote.getGranted()) {
      supportMillis = OptionalLong.of(now);
    } else if (current != null
        && current.order.overtakes(age(current.preVoteMillis, now), electing(current, now))) {
      current.preVoteMillis = OptionalLong.of(now);
      preVote();
    }
    return response;
  }

  /**
   * Returns whether this replica is the first in the order, and its log is as good as the
   * candidate's.
   */
  private boolean precedes(Failover current, RequestVoteRequest candidate) {
    LogId theirs = new LogId(candidate.getLastLogIndex(), candidate.getLastLogTerm());
    return current.order.refusesPreVotes(current.place, GroupSleep.now() - current.sinceMillis)
        && JraftFields.log(node).getLastLogId(/* isFlush= */ true).compareTo(theirs) >= 0;
  }

  /** Called when the replica leads or follows a leader. */
  void onLeaderKnown() {
    Failover ended = failover.getAndSet(null);
    if (ended != null) {
      ended.waited.complete(null);
    }
  }

  /** Returns whether requests should not be sent to this leader. */
  boolean suspects(ReplicaId leader) {
    Failover current = failover.get();
    return current != null && current.lost.equals(leader);
  }
}
