package io.quorate.raft.host;

import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.Message;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.storage.SharedMetaStorage;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts elections of one replica without an election timeout: on request, or after the leader's store has failed
 * ({@link CampaignOrder}). Thread-safe. Delayed elections run on the host's timers.
 */
final class CampaignTrigger {
  private static final Logger LOG = LoggerFactory.getLogger(CampaignTrigger.class);

  private final Group group;
  private final GroupNode node;
  private final SharedMetaStorage meta;
  private final HostTimers timers;
  private final Participation participation;
  private final AtomicBoolean scheduled = new AtomicBoolean();

  CampaignTrigger(Group group, GroupNode node, SharedMetaStorage meta, HostParts host) {
    this.group = group;
    this.node = node;
    this.meta = meta;
    this.timers = host.timers();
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

  /** Schedules an election if this replica follows a leader on the failed store. */
  void leaderLost(long store, long jitterMillis) {
    Optional<ReplicaId> leader = group.leadership().leader();
    ReplicaId self = group.self();
    if (!group.ready()
        || leader.isEmpty()
        || leader.get().store() != store
        || self.store() == store) {
      return;
    }
    CampaignOrder.delayMillis(group.id(), group.membership().voters(), store, self, jitterMillis)
        .ifPresent(delay -> {
          if (scheduled.compareAndSet(false, true)) {
            long term = group.highestVoteTerm();
            timers.later(delay, () -> takeTurn(leader.get(), term, delay));
          }
        });
  }

  /** Takes this replica's turn, see {@link CampaignOrder#step}. */
  private void takeTurn(ReplicaId lost, long termThen, long waited) {
    long term = group.highestVoteTerm();
    boolean voted = term > termThen && meta.mayHaveVoted();
    CampaignOrder.Step step = CampaignOrder.step(lost, group.leadership().leader(), voted, waited);
    if (step == CampaignOrder.Step.WAIT) {
      timers.later(
          CampaignOrder.EXTRA_MILLIS,
          () -> takeTurn(lost, term, waited + CampaignOrder.EXTRA_MILLIS));
      return;
    }
    scheduled.set(false);
    if (step == CampaignOrder.Step.CAMPAIGN) {
      LOG.info(
          "starting an election, the leader's store is down: group={} leader={}", group.id(), lost);
      campaign();
    }
  }
}
