package io.quorate.raft.host;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.storage.LogManager;
import com.google.protobuf.Message;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.election.VoteRule;
import io.quorate.raft.jraft.JraftFields;
import io.quorate.raft.storage.LogSummary;
import io.quorate.raft.storage.LostLogStore;
import java.util.Optional;

/**
 * Grants or refuses the votes and pre-votes of one replica, and remembers why it refused.
 * Thread-safe. Blocks on disk I/O. {@code docs/protocols/elections.md} says why the rules are safe.
 */
final class GroupVotes {
  /** Election timeouts for which a refusal is reported. A candidate asks again within these. */
  private static final int REPORTED_TIMEOUTS = 20;

  private record Ends(LogId last, LogId counted) {}

  private record Refusal(String text, long atMillis) {}

  private final Group group;
  private final HostParts host;

  /** The last entry that this replica has lost with its data, if that was recorded. */
  private final Optional<LogId> lost;

  private volatile Optional<Refusal> lastRefusal = Optional.empty();

  GroupVotes(Group group, HostParts host) {
    this.group = group;
    this.host = host;
    this.lost = new LostLogStore(host.database()).read(group.id());
  }

  /** Returns why this replica refuses every candidate; empty if it does not. */
  Optional<String> abstention() {
    if (!host.participation().isFull()) {
      return Optional.of(host.participation().reason());
    }
    if (!group.hasBase() && lost.isEmpty()) {
      return Optional.of("it has no data, and does not know whether it has lost entries");
    }
    return group.node().getNodeState().isActive()
        ? Optional.empty()
        : Optional.of(group.ended().orElse("it has stopped"));
  }

  /** Describes the refusal of the last candidate; empty if there was none, or not recently. */
  String lastRefusal() {
    long reportedMillis = REPORTED_TIMEOUTS * host.config().electionTimeout().toMillis();
    return lastRefusal
        .filter(refusal -> GroupSleep.now() - refusal.atMillis() < reportedMillis)
        .map(Refusal::text)
        .orElse("");
  }

  /** Returns whether a log with this last entry is as new as the one that this replica has lost. */
  boolean coversLostLog(LogId last) {
    return lost.isEmpty() || last.compareTo(lost.get()) >= 0;
  }

  /** Returns why the request must not even change this replica's term; empty if it may. */
  Optional<String> screen(RequestVoteRequest request) {
    Optional<String> refusal = abstention();
    if (refusal.isEmpty()
        && !host.participation()
            .mayElect(group.id(), request.getLastLogTerm(), request.getLastLogIndex())) {
      refusal = Optional.of("another restored volume has a newer log");
    }
    if (refusal.isEmpty() && group.history().rulesOut(request)) {
      refusal = Optional.of("the candidate lacks an entry that this replica has applied");
    }
    refusal.ifPresent(reason -> remember(request, reason));
    return refusal;
  }

  /** Responds to a request that has passed {@link #screen}. */
  Message respond(RequestVoteRequest request) {
    LogId theirs = new LogId(request.getLastLogIndex(), request.getLastLogTerm());
    Ends ends = group.node().computeLocked(this::ends);
    LogId last = ends.last();
    LogId counted = ends.counted();
    LogId required = coversLostLog(counted) ? counted : lost.orElseThrow();
    Optional<String> refusal = new VoteRule(group.highestVoteTerm(), required, activeLeader())
        .refusal(request.getPreVote(), request.getTerm(), theirs);
    Message response;
    if (request.getPreVote() || !coversLostLog(theirs)) {
      response = RequestVoteResponse.newBuilder()
          .setTerm(group.highestVoteTerm())
          .setGranted(refusal.isEmpty())
          .build();
    } else if (refusal.isEmpty() && theirs.compareTo(last) < 0) {
      // jraft would compare the entries that do not count, too. It still refuses if more arrive.
      response = group
          .node()
          .handleRequestVoteRequest(request.toBuilder()
              .setLastLogTerm(last.getTerm())
              .setLastLogIndex(last.getIndex())
              .build());
    } else {
      response = group.node().handleRequestVoteRequest(request);
    }
    if (response instanceof RequestVoteResponse vote && vote.getGranted()) {
      lastRefusal = Optional.empty();
    } else {
      remember(request, refusal.orElse("it supports another candidate"));
    }
    return response;
  }

  /** Records that this candidate has not counted a vote, since it lacks an entry of the voter. */
  void onIgnored(LogSummary.Entry applied) {
    lastRefusal = Optional.of(new Refusal(
        "cannot be elected: its log contradicts the entry " + applied + " that a voter has applied",
        GroupSleep.now()));
  }

  private Ends ends() {
    LogId last = log().getLastLogId(/* isFlush= */ false);
    return new Ends(last, lastCountedEntry(last));
  }

  /**
   * Returns the end of the log, or the joint configuration if this replica's removal follows it and
   * is not applied. The new voters protect all later entries. This replica cannot campaign with
   * them, while the others still need its vote. Called under the node's lock.
   */
  private LogId lastCountedEntry(LogId last) {
    ConfigurationEntry members = JraftFields.configuration(group.node());
    while (!members.contains(group.peer()) && members.getId().getIndex() > group.appliedIndex()) {
      members = log().getConfiguration(members.getId().getIndex() - 1);
      if (members.contains(group.peer()) && !members.getConf().contains(group.peer())) {
        return members.getId();
      }
    }
    return last;
  }

  private Optional<ReplicaId> activeLeader() {
    PeerId leader = group.node().getLeaderId();
    long silentMillis = GroupSleep.now() - JraftFields.leaderContact(group.node());
    return leader == null || silentMillis >= host.config().electionTimeout().toMillis()
        ? Optional.empty()
        : Optional.of(group.peers().toReplica(leader));
  }

  private void remember(RequestVoteRequest request, String reason) {
    ReplicaId candidate = group.peers().toReplica(PeerId.parsePeer(request.getServerId()));
    lastRefusal = Optional.of(
        new Refusal("refused the candidate " + candidate + ": " + reason, GroupSleep.now()));
  }

  private LogManager log() {
    return JraftFields.log(group.node());
  }
}
