package io.quorate.raft.host;

import com.alipay.sofa.jraft.ReplicatorGroup;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.election.CampaignOrder;
import io.quorate.raft.host.read.Quorum;
import io.quorate.raft.host.timer.GroupTimers;
import io.quorate.raft.jraft.JraftFields;
import io.quorate.raft.sleep.StoreLiveness;
import io.quorate.raft.storage.SharedMetaStorage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Lengthens the timeouts of one replica while its group is overloaded, or its voters are far apart.
 * Reads do not depend on a leader's lease, so these times cannot affect safety. Thread-safe.
 */
final class GroupTimeouts implements GroupTimers.Policy {
  /** Election timeouts for which a leader waits for followers whose stores are up. */
  private static final int GRACE_TIMEOUTS = 4;

  private final Group group;
  private final SharedMetaStorage meta;
  private final HostParts host;

  /** The term of the last known leader, or the term at the start. */
  private volatile long lastLeaderTerm = Long.MAX_VALUE;

  GroupTimeouts(Group group, SharedMetaStorage meta, HostParts host) {
    this.group = group;
    this.meta = meta;
    this.host = host;
  }

  /** Called at the start, and when the replica leads or follows a leader. */
  void reset() {
    lastLeaderTerm = meta.highestStoredTerm();
  }

  /** Returns the times of a campaign at the measured distances. */
  CampaignOrder order() {
    long farthest = group.membership().voters().stream()
        .mapToLong(voter -> host.transport().roundTripNanos(voter.store()))
        .max()
        .orElse(0);
    return new CampaignOrder(TimeUnit.NANOSECONDS.toMillis(farthest));
  }

  @Override
  public boolean postponesElection() {
    return group.ready()
        && order()
            .waitsForDistantLeader(
                GroupSleep.now() - JraftFields.leaderContact(group.node()),
                host.config().electionTimeout().toMillis());
  }

  @Override
  public long backoff() {
    return CampaignOrder.backoff(meta.highestStoredTerm() - lastLeaderTerm);
  }

  @Override
  public boolean postponesQuorumCheck(long postponedMillis) {
    long electionMillis = host.config().electionTimeout().toMillis();
    if (!group.ready() || postponedMillis >= GRACE_TIMEOUTS * electionMillis) {
      return false;
    }
    long now = GroupSleep.now();
    ReplicatorGroup replicators = JraftFields.parts(group.node()).replicators();
    // jraft accepts responses to requests of the last 0.9 timeouts, and checks a moment later.
    Predicate<ReplicaId> responds =
        voter -> now - replicators.getLastRpcSendTimestamp(host.peers().toPeer(voter))
            < electionMillis * 3 / 4;
    Predicate<ReplicaId> isUp =
        voter -> host.liveness().epoch(voter.store(), now) != StoreLiveness.DOWN;
    Quorum quorum = group.quorum();
    if (quorum.reachedWith(group.self(), responds) || !quorum.reachedWith(group.self(), isUp)) {
      return false;
    }
    // The check would have renewed this time, within which the leader refuses pre-votes.
    JraftFields.setLeaderContact(group.node(), now);
    return true;
  }
}
