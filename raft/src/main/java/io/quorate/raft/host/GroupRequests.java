package io.quorate.raft.host;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.proto.RaftHeartbeat;
import io.quorate.proto.RaftHeartbeatResponse;
import io.quorate.proto.RaftMessage;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.mailbox.BlockingMode;
import io.quorate.raft.mailbox.Mailbox;
import io.quorate.raft.mailbox.MailboxThreads;
import io.quorate.raft.sleep.Sleep;
import io.quorate.raft.storage.SharedMetaStorage;
import io.quorate.raft.transport.Inbound.Responder;
import io.quorate.raft.transport.MessageTypes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the requests of other replicas for one group. AppendEntries requests are handled in the
 * order of their stream, on shared threads. Votes and snapshot installations may block and have
 * their own threads.
 */
final class GroupRequests {
  private static final Logger LOG = LoggerFactory.getLogger(GroupRequests.class);
  /** Maximum number of queued requests for one group. A leader has at most 256 pending appends. */
  private static final int QUEUE = 1024;

  private static final String INSTALLING = "the replica is receiving a snapshot";

  private record Append(
      long callId, AppendEntriesRequest request, int bytes, Responder responder) {}

  private final Group group;
  private final NodeImpl node;
  private final SharedMetaStorage meta;
  private final HostParts host;
  private final Mailbox<Append> appends;
  private final RepeatedFailureLog failures;
  /** The commit index in the first heartbeat since the start. */
  private volatile long firstCommitted = Long.MAX_VALUE;

  private final Map<Long, String> leaders = new ConcurrentHashMap<>();

  GroupRequests(Group group, NodeImpl node, SharedMetaStorage meta, HostParts host) {
    this.group = group;
    this.node = node;
    this.meta = meta;
    this.host = host;
    this.failures = new RepeatedFailureLog("request failed: group=" + group.id(), LOG::warn);
    this.appends = new Mailbox<>(
        QUEUE,
        MailboxThreads.shared().compute(),
        (append, sequence, last) -> handle(append),
        (failure, sequence, append) -> refuse(append.callId(), append.responder(), failure),
        BlockingMode.NON_BLOCKING);
  }

  /** Handles a request of jraft. Never blocks. */
  void accept(long fromStore, RaftMessage message, Responder responder) {
    long callId = message.getCallId();

    guarded(callId, responder, () -> {
      Message request = parse(message);
      if (!isAdmitted(request)) {
        responder.refuse(callId, host.participation().reason());
      } else if (request instanceof AppendEntriesRequest append) {
        if (group.snapshots().gate().admitsAppend(fromStore, System.nanoTime())) {
          enqueue(new Append(callId, append, message.getPayload().size(), responder));
        } else {
          responder.refuse(callId, INSTALLING);
        }
      } else if (request instanceof InstallSnapshotRequest install) {
        host.installs()
            .execute(() -> guarded(callId, responder, () -> install(callId, install, responder)));
      } else {
        host.elections()
            .execute(() -> guarded(callId, responder, () -> elect(callId, request, responder)));
      }
    });
  }

  private boolean isAdmitted(Message request) {
    if (request instanceof AppendEntriesRequest append) {
      return host.participation().follows(append.getTerm());
    }
    if (request instanceof InstallSnapshotRequest install) {
      return host.participation().follows(install.getTerm());
    }
    return host.participation().isFull();
  }

  private void enqueue(Append append) {
    boolean applying = group.committedIndex() > group.appliedIndex();
    if (!group.unapplied().tryReserve(append.bytes(), applying)) {
      append.responder().refuse(append.callId(), "the memory for log entries is in use");
      return;
    }
    boolean queued = mayWaitForDisk(append.request().getTerm())
        ? appends.offerBlocking(append)
        : appends.offer(append);
    if (!queued) {
      group.unapplied().refused(append.bytes());
      append.responder().refuse(append.callId(), "group=" + group.id() + " is busy");
    }
  }

  private static Message parse(RaftMessage message) {
    try {
      return MessageTypes.parse(message.getType(), message.getPayload());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("request cannot be decoded: " + e.getMessage(), e);
    }
  }

  private void handle(Append append) {
    long callId = append.callId();
    int bytes = append.bytes();
    boolean appended = false;
    try {
      AppendEntriesRequest request = append.request();
      if (!group.history().admits(request)) {
        append.responder().refuse(callId, host.participation().reason());
        return;
      }
      Message response = node.handleAppendEntriesRequest(
          request,
          new RpcRequestClosure(
              new Reply(callId, append.responder()), AppendEntriesResponse.getDefaultInstance()));
      if (response instanceof AppendEntriesResponse result
          && !result.getSuccess()
          && !group.history().admitsRetry(request)) {
        append.responder().refuse(callId, host.participation().reason());
        return;
      }
      if (response != null) {
        append.responder().respond(callId, response);
        return;
      }
      appended = true;
      long previous = request.getPrevLogIndex();
      group.unapplied().appended(previous + 1, previous + request.getEntriesCount(), bytes);
      // They may have been applied before they were counted.
      group.unapplied().applied(group.appliedIndex());
    } finally {
      if (!appended) {
        group.unapplied().refused(bytes);
      }
    }
  }

  private void install(long callId, InstallSnapshotRequest request, Responder responder) {
    if (!group.history().admits(request)) {
      responder.refuse(callId, host.participation().reason());
      return;
    }
    Optional<Runnable> openGate = group.snapshots().admit(request);
    if (openGate.isEmpty()) {
      responder.refuse(callId, INSTALLING);
      return;
    }
    Reply reply = new Reply(callId, responder, openGate.get());
    try {
      Message response = node.handleInstallSnapshot(
          request, new RpcRequestClosure(reply, InstallSnapshotResponse.getDefaultInstance()));
      if (response != null) {
        reply.sendResponse(response);
      }
    } catch (RuntimeException e) {
      openGate.get().run();
      throw e;
    }
  }

  private void elect(long callId, Message request, Responder responder) {
    Message response;
    if (request instanceof RequestVoteRequest vote) {
      Optional<String> refusal = group.votes().screen(vote);
      if (refusal.isPresent()) {
        responder.refuse(callId, "group=" + group.id() + " does not vote: " + refusal.get());
        return;
      }
      response = group.history().withApplied(group.elections().vote(vote));
    } else if (request instanceof TimeoutNowRequest now) {
      response = node.handleTimeoutNowRequest(
          now,
          new RpcRequestClosure(
              new Reply(callId, responder), TimeoutNowResponse.getDefaultInstance()));
    } else {
      throw new IllegalStateException(
          "no handler for request type " + request.getClass().getName());
    }
    if (response != null) {
      responder.respond(callId, response);
    }
  }

  /**
   * Handles a heartbeat. Takes the node's lock for a short check.
   *
   * @param epoch liveness epoch of the leader's store when the heartbeat arrived
   */
  RaftHeartbeatResponse onHeartbeat(RaftHeartbeat raftHeartbeat, long fromStore, long epoch) {
    Sleep sleep = group.sleep().state();
    sleep.onMessage(fromStore, GroupSleep.now());
    // Index 0 matches every log and commits nothing. A mismatch would count as silence.
    boolean installing = group.snapshots().gate().isClosed();
    AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
        .setGroupId(node.getGroupId())
        .setServerId(leader(fromStore, raftHeartbeat.getFromReplica()))
        .setPeerId(group.peer().toString())
        .setTerm(raftHeartbeat.getTerm())
        .setPrevLogIndex(installing ? 0 : raftHeartbeat.getPreviousIndex())
        .setPrevLogTerm(installing ? 0 : raftHeartbeat.getPreviousTerm())
        .setCommittedIndex(raftHeartbeat.getCommittedIndex())
        .build();
    Message response = node.handleAppendEntriesRequest(
        request,
        new RpcRequestClosure(
            IgnoredResponseContext.INSTANCE, AppendEntriesResponse.getDefaultInstance()));
    RaftHeartbeatResponse reply = heartbeatResponse(raftHeartbeat.getCallId(), response);
    if (firstCommitted == Long.MAX_VALUE && reply.hasLastIndex()) {
      firstCommitted = raftHeartbeat.getCommittedIndex();
    }
    boolean asleep = raftHeartbeat.getSleep()
        && !installing
        && reply.getSuccess()
        && (raftHeartbeat.getPreviousIndex() == 0
            || reply.getLastIndex() == raftHeartbeat.getPreviousIndex())
        && sleep.accept(fromStore, epoch, raftHeartbeat.getTerm(), GroupSleep.now());
    return asleep ? reply.toBuilder().setAsleep(true).build() : reply;
  }

  /**
   * Returns whether a message of this term may wait for the disk: the node saves terms and votes
   * under its lock.
   */
  boolean mayWaitForDisk(long term) {
    return !meta.isSettledIn(term);
  }

  void runBlocking(Runnable task) {
    host.elections().execute(task);
  }

  /**
   * Returns whether a leader has reached this replica, and what it had committed then is applied
   * here.
   */
  boolean hasCaughtUp() {
    return group.appliedIndex() >= firstCommitted;
  }

  static RaftHeartbeatResponse refused(long callId, String reason) {
    return RaftHeartbeatResponse.newBuilder()
        .setCallId(callId)
        .setFailure(reason)
        .build();
  }

  private static RaftHeartbeatResponse heartbeatResponse(long callId, @Nullable Message reply) {
    if (reply instanceof ErrorResponse error) {
      return refused(callId, "refused: " + error.getErrorMsg());
    }
    if (!(reply instanceof AppendEntriesResponse response)) {
      return refused(callId, "no response");
    }
    RaftHeartbeatResponse.Builder built = RaftHeartbeatResponse.newBuilder()
        .setCallId(callId)
        .setSuccess(response.getSuccess())
        .setTerm(response.getTerm());
    if (response.hasLastLogIndex()) {
      built.setLastIndex(response.getLastLogIndex());
    }
    return built.build();
  }

  private String leader(long store, long replica) {
    return leaders.computeIfAbsent(
        replica, id -> group.peers().toPeer(new ReplicaId(store, id)).toString());
  }

  private void guarded(long callId, Responder responder, Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      refuse(callId, responder, e);
    }
  }

  /** Logs why a request or heartbeat failed. */
  void report(Throwable failure) {
    if (isRepeatedInstallation(failure)) {
      LOG.debug("request refused, the snapshot is being loaded: group={}", group.id());
    } else {
      failures.failed(failure);
    }
  }

  /**
   * Whether the leader repeated its request to install a snapshot while that snapshot is being
   * loaded. jraft then misses the copier, which it has already released. The leader asks again
   * until the snapshot is loaded.
   */
  static boolean isRepeatedInstallation(Throwable failure) {
    return failure instanceof NullPointerException && "curCopier".equals(failure.getMessage());
  }

  private void refuse(long callId, Responder responder, Throwable failure) {
    report(failure);
    Object cause = isRepeatedInstallation(failure) ? "snapshot is being loaded" : failure;
    responder.refuse(callId, "group=" + group.id() + ": " + cause);
  }

  /** Receives a response that jraft sends later. */
  private record Reply(long callId, Responder responder, Runnable beforeResponse)
      implements RpcContext {
    Reply(long callId, Responder responder) {
      this(callId, responder, () -> {});
    }

    @Override
    public void sendResponse(Object response) {
      beforeResponse.run();
      responder.respond(callId, (Message) response);
    }

    @Override
    public Connection getConnection() {
      throw new UnsupportedOperationException("not supported: all groups share one stream");
    }

    @Override
    public String getRemoteAddress() {
      return "peer";
    }
  }
}
