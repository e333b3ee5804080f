package io.quorate.raft.host;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.proto.GroupTerm;
import io.quorate.proto.RaftHeartbeat;
import io.quorate.proto.RaftHeartbeatResponse;
import io.quorate.proto.RaftMessage;
import io.quorate.proto.SnapshotFetch;
import io.quorate.proto.TruncationBound;
import io.quorate.proto.WakeUp;
import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.election.Participation;
import io.quorate.raft.host.election.PendingVotes;
import io.quorate.raft.host.snapshot.RangeSnapshotTransfer;
import io.quorate.raft.host.snapshot.StateSnapshotTransfer;
import io.quorate.raft.mailbox.MailboxThreads;
import io.quorate.raft.sleep.StoreLiveness;
import io.quorate.raft.transport.Inbound;
import io.quorate.raft.transport.Inbound.Responder;
import io.quorate.raft.transport.MessageTypes;
import io.quorate.raft.transport.SnapshotOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes messages from other stores to their groups. Called on the streams' threads. */
final class HostInbound implements Inbound {
  /** Heartbeats handled as one task. */
  private static final int PORTION = 64;

  private final long store;
  private final Map<Long, Group> groups;
  private final Participation participation;
  private final StateSnapshotTransfer states;
  private final StoreLiveness liveness;
  private final SleepScanner scanner;
  private final PendingVotes votes;
  private final Executor compute = MailboxThreads.shared().compute();

  private final Supplier<RangeSnapshotTransfer> ranges;
  private volatile MissingReplica missing = (group, replica) -> {};
  private volatile StoreMessageListener storeMessageListener = (from, message) -> {};

  HostInbound(
      RaftConfig config,
      Map<Long, Group> groups,
      Participation participation,
      StoreLiveness liveness,
      SleepScanner scanner,
      StateSnapshotTransfer states,
      Supplier<RangeSnapshotTransfer> ranges) {
    this.store = config.storeId();
    // The candidate repeats a refused request only after an election timeout.
    long keptNanos = Math.max(
        config.transport().earlyVotePatience().toNanos(),
        config.electionTimeout().toNanos() / 2);
    this.votes = new PendingVotes(config.transport().earlyVotes(), keptNanos);
    this.groups = groups;
    this.participation = participation;
    this.liveness = liveness;
    this.scanner = scanner;
    this.states = states;
    this.ranges = ranges;
  }

  void onMissing(MissingReplica listener) {
    missing = listener;
  }

  void setStoreMessageListener(StoreMessageListener listener) {
    storeMessageListener = listener;
  }

  @Override
  public void word(long fromStore, ByteString message) {
    storeMessageListener.onMessage(fromStore, message.toByteArray());
  }

  /**
   * Reports a replica that a leader expects on this store. Only leaders send appends. A replica
   * with a higher number replaces the existing one.
   */
  private void reportMissing(long groupId, @Nullable Group here, long requested) {
    if (isMissing(here, requested)) {
      missing.wanted(new GroupId(groupId), new ReplicaId(store, requested));
    }
  }

  private void reportMissingVoter(RaftMessage refused) {
    if (MessageTypes.isVote(refused.getType())
        && isMissing(groups.get(refused.getGroupId()), refused.getToReplica())) {
      missing.voteRequested(
          new GroupId(refused.getGroupId()), new ReplicaId(store, refused.getToReplica()));
    }
  }

  private static boolean isMissing(@Nullable Group here, long requested) {
    return requested > 0 && (here == null || here.self().replica() < requested);
  }

  @Override
  public void snapshot(SnapshotFetch request, SnapshotOutput out) {
    ranges.get().serve(request, out);
  }

  @Override
  public void request(long fromStore, RaftMessage message, Responder responder) {
    if (MessageTypes.isPiece(message.getType())) {
      compute.execute(() -> piece(message, responder));
      return;
    }
    Group group = groups.get(message.getGroupId());
    if (group == null || !group.ready() || group.self().replica() != message.getToReplica()) {
      if (MessageTypes.isAppend(message.getType())) {
        reportMissing(message.getGroupId(), group, message.getToReplica());
      }
    }
    if (group == null || !group.ready()) {
      boolean kept = MessageTypes.isVote(message.getType())
          && votes.keep(fromStore, message, responder, System.nanoTime());
      if (!kept) {
        reportMissingVoter(message);
        responder.refuse(
            message.getCallId(), "group=" + message.getGroupId() + " is not on this store");
      }
    } else if (group.self().replica() != message.getToReplica()) {
      reportMissingVoter(message);
      responder.refuse(
          message.getCallId(),
          "group=" + message.getGroupId() + " has replica " + group.self() + " on this store, not r"
              + message.getToReplica());
    } else {
      group.sleep().state().onMessage(fromStore, GroupSleep.now());
      group.requests().accept(fromStore, message, responder);
    }
  }

  /** Handles the pending vote requests of a group whose replica has started. */
  void started(GroupId group) {
    votes.arrived(group.value(), this::request);
  }

  void expireVotes() {
    votes.expire(System.nanoTime(), this::reportMissingVoter);
  }

  private void piece(RaftMessage message, Responder responder) {
    try {
      GetFileRequest request =
          (GetFileRequest) MessageTypes.parse(message.getType(), message.getPayload());
      responder.respond(message.getCallId(), states.piece(request));
    } catch (InvalidProtocolBufferException e) {
      responder.refuse(message.getCallId(), "request cannot be decoded: " + e.getMessage());
    }
  }

  @Override
  public void onHeartbeats(
      long fromStore, List<RaftHeartbeat> raftHeartbeats, Responder responder) {
    long epoch = liveness.epoch(fromStore, GroupSleep.now());
    for (int from = 0; from < raftHeartbeats.size(); from += PORTION) {
      List<RaftHeartbeat> portion =
          raftHeartbeats.subList(from, Math.min(raftHeartbeats.size(), from + PORTION));
      compute.execute(() -> respond(fromStore, epoch, portion, responder));
    }
  }

  private void respond(
      long fromStore, long epoch, List<RaftHeartbeat> raftHeartbeats, Responder responder) {
    List<RaftHeartbeatResponse> all = new ArrayList<>(raftHeartbeats.size());
    for (RaftHeartbeat raftHeartbeat : raftHeartbeats) {
      Group group = groups.get(raftHeartbeat.getGroupId());
      if (group != null
          && group.ready()
          && group.requests().mayWaitForDisk(raftHeartbeat.getTerm())) {
        // The heartbeats of the other groups must not wait with it: their leaders would step down.
        group
            .requests()
            .runBlocking(
                () -> responder.onHeartbeats(List.of(respond(fromStore, epoch, raftHeartbeat))));
      } else {
        all.add(respond(fromStore, epoch, raftHeartbeat));
      }
    }
    responder.onHeartbeats(all);
  }

  private RaftHeartbeatResponse respond(long fromStore, long epoch, RaftHeartbeat raftHeartbeat) {
    Group group = groups.get(raftHeartbeat.getGroupId());
    if (group == null || !group.ready() || group.self().replica() != raftHeartbeat.getToReplica()) {
      reportMissing(raftHeartbeat.getGroupId(), group, raftHeartbeat.getToReplica());
      return GroupRequests.refused(raftHeartbeat.getCallId(), "replica is not on this store");
    }
    if (!participation.follows(raftHeartbeat.getTerm())) {
      return GroupRequests.refused(raftHeartbeat.getCallId(), participation.reason());
    }
    try {
      return group.requests().onHeartbeat(raftHeartbeat, fromStore, epoch);
    } catch (RuntimeException e) {
      group.requests().report(e);
      return GroupRequests.refused(raftHeartbeat.getCallId(), String.valueOf(e.getMessage()));
    }
  }

  @Override
  public boolean refuses(GroupTerm request) {
    Group group = groups.get(request.getGroupId());
    return group == null
        || !participation.follows(request.getTerm())
        || group.reads().refuses(request);
  }

  @Override
  public void truncationBounds(long fromStore, List<TruncationBound> bounds) {
    for (TruncationBound bound : bounds) {
      Group group = groups.get(bound.getGroupId());
      if (group != null && group.highestVoteTerm() <= bound.getTerm()) {
        group.logTruncator().bound(bound.getIndex());
      }
    }
  }

  @Override
  public void storeHeartbeat(long fromStore) {
    liveness.onHeartbeat(fromStore, GroupSleep.now());
  }

  @Override
  public void wakeUp(long fromStore, WakeUp message) {
    Group group = groups.get(message.getGroupId());
    if (group != null) {
      group.sleep().state().onWakeUp(fromStore, message.getEndedTerm(), GroupSleep.now());
    }
  }

  @Override
  public void streamOpened(long fromStore) {
    liveness.onStreamOpened(fromStore);
  }

  @Override
  public void reached(long store) {
    liveness.onReached(store);
  }

  @Override
  public void streamEnded(long fromStore) {
    liveness.onStreamEnded(fromStore);
  }

  @Override
  public void unreachable(long store) {
    liveness.onRefused(store, GroupSleep.now());
    for (Group group : groups.values()) {
      // The scan wakes sleeping replicas in portions.
      if (!group.sleep().state().isAsleep()) {
        group.elections().checkLeaderStore();
      }
    }
    scanner.scanSoon();
  }
}
