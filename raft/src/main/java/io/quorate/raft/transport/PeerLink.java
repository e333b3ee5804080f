package io.quorate.raft.transport;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.quorate.api.Internal;
import io.quorate.concurrent.BatchCounter;
import io.quorate.memory.MemoryPool;
import io.quorate.proto.CheckLeaderResponse;
import io.quorate.proto.GroupTerm;
import io.quorate.proto.RaftFrame;
import io.quorate.proto.RaftHeartbeat;
import io.quorate.proto.RaftHeartbeatResponse;
import io.quorate.proto.RaftMessage;
import io.quorate.proto.TruncationBound;
import io.quorate.proto.WakeUp;
import io.quorate.raft.mailbox.BatchEnd;
import io.quorate.raft.mailbox.BlockingMode;
import io.quorate.raft.mailbox.LocalRunQueue;
import io.quorate.raft.mailbox.Mailbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends this store's requests to one other store: calls, heartbeats and ReadIndex requests.
 * Thread-safe. Responses are handled in order for each group: on the connection's event loop if
 * they cannot block, otherwise on shared threads.
 *
 * @hidden
 */
@Internal
public final class PeerLink {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
  /** Number of mailboxes that handle the responses of different groups in parallel. */
  private static final int LANES = 4;

  private final long store;
  private final TransportConfig config;
  private final Inbound inbound;
  private final Executor executor;
  private final Calls calls;
  private final CheckLeaderBatcher confirms;
  private final OutboundBuffer outboundBuffer;
  private final Runnable flush;
  private final PeerStream stream;
  private final List<Mailbox<Runnable>> lanes = new ArrayList<>();
  private volatile long lastFrameNanos = System.nanoTime();

  PeerLink(
      long store,
      StoreIdentity self,
      TransportConfig config,
      MemoryPool queued,
      PeerAddresses addresses,
      ChannelFactory channels,
      Inbound inbound,
      Executor executor,
      BatchCounter checks) {
    this.store = store;
    this.confirms = new CheckLeaderBatcher(checks);
    this.config = config;
    this.inbound = inbound;
    this.executor = executor;
    this.calls = new Calls(config.callsPerStore());
    this.outboundBuffer = new OutboundBuffer(config, queued, executor, confirms);
    this.flush = outboundBuffer::flush;
    this.stream =
        new PeerStream(store, self, config, addresses, channels, outboundBuffer, new Events());
    for (int i = 0; i < LANES; i++) {
      lanes.add(new Mailbox<>(
          config.callsPerStore(),
          executor,
          (task, sequence, last) -> task.run(),
          (failure, sequence, task) ->
              LOG.error("response handling failed: from_{}={}", addresses.kind(), store, failure),
          BlockingMode.NON_BLOCKING));
    }
  }

  /**
   * Sends a request of a group. The callback receives the response or the failure, never on the
   * calling thread.
   */
  public void call(
      long group, long replica, Message request, InvokeCallback callback, long timeoutMillis) {
    int type = MessageTypes.number(request);
    if (type < 0) {
      fail(callback, "message type cannot be sent: " + request.getClass().getName());
      return;
    }
    if (!stream.ensure()) {
      fail(callback, "store " + store + " is not reachable");
      return;
    }
    boolean caughtUp = request instanceof AppendEntriesRequest append
        && append.getPrevLogIndex() + append.getEntriesCount() >= append.getCommittedIndex();
    long number = calls.register(group, callback, System.nanoTime(), timeoutMillis, caughtUp);
    RaftMessage message = RaftMessage.newBuilder()
        .setCallId(number)
        .setType(type)
        .setPayload(request.toByteString())
        .setGroupId(group)
        .setToReplica(replica)
        .build();
    if (number == 0 || !outboundBuffer.offer(message)) {
      calls.remove(number);
      fail(callback, "send queue is full for store " + store);
    }
  }

  long store() {
    return store;
  }

  /** Receives the response to a heartbeat, and before it the follower's report that it sleeps. */
  record HeartbeatCallback(InvokeCallback callback, Runnable onAsleep) implements InvokeCallback {
    @Override
    public void complete(@Nullable Object result, @Nullable Throwable failure) {
      callback.complete(result, failure);
    }
  }

  /** Sends a heartbeat at the end of the batch that this thread handles. */
  void sendHeartbeat(
      RaftHeartbeat.Builder heartbeat, HeartbeatCallback callback, long timeoutMillis) {
    if (!stream.ensure()) {
      fail(callback, "store " + store + " is not reachable");
      return;
    }
    long number =
        calls.register(heartbeat.getGroupId(), callback, System.nanoTime(), timeoutMillis);
    if (number == 0
        || !outboundBuffer.offerHeartbeat(heartbeat.setCallId(number).build())) {
      calls.remove(number);
      fail(callback, "send queue is full for store " + store);
    } else {
      flush();
    }
  }

  /**
   * Queues a ReadIndex request. {@link #flush} sends the queued ones.
   *
   * @param round grows with each round of the group; only the newest one is asked for
   */
  public void confirm(GroupTerm request, long round, Consumer<Boolean> onResponse) {
    if (!stream.ensure()) {
      executor.execute(() -> onResponse.accept(false));
      return;
    }
    confirms.requestConfirmation(request, round, onResponse);
  }

  /** Returns the measured round-trip time; 0 if it is not known. */
  public long roundTripNanos() {
    return confirms.roundTripNanos();
  }

  boolean isConnected() {
    return stream.isUsable();
  }

  /** Measures the round-trip time now and then. Opens no connection for that. */
  void measure(long nowNanos) {
    if (stream.isUsable() && confirms.measureIfDue(nowNanos)) {
      flush();
    }
  }

  public void bounds(List<TruncationBound> newest) {
    if (stream.ensure()) {
      outboundBuffer.offerBounds(newest);
    }
  }

  /** Sends an application message to the other store. It may be lost. */
  public void word(ByteString message) {
    if (stream.ensure()) {
      outboundBuffer.offerStoreMessage(message);
    }
  }

  boolean expectsHeartbeats(Duration openFor) {
    return stream.expectsHeartbeats(openFor);
  }

  void sendStoreHeartbeat() {
    if (stream.ensure()) {
      outboundBuffer.offerStoreHeartbeat();
    }
  }

  void sendWakeUp(WakeUp message) {
    if (stream.ensure()) {
      outboundBuffer.offerWakeUp(message);
    }
  }

  /** Sends what waits, at the end of the batch that this thread handles. */
  public void flush() {
    BatchEnd.run(flush);
  }

  /** Sends truncation bounds that were not included in another frame. */
  void flushIdle() {
    outboundBuffer.flushIdle();
  }

  /**
   * Checks whether a connection to the store is possible. Reports a failure to
   * {@link Inbound#unreachable}.
   */
  void probe() {
    stream.skipDelay();
    stream.ensure();
  }

  /** Allows a new connection at once: the store has just connected to this one. */
  void onStoreConnected() {
    stream.skipDelay();
  }

  /** Fails expired calls, and closes a stream that has pending calls but receives nothing. */
  void expire(long nowNanos) {
    for (Calls.Call call : calls.removeExpired(nowNanos)) {
      fail(call, Calls.timedOut());
    }
    if (calls.isEmpty()) {
      lastFrameNanos = nowNanos;
    } else if (nowNanos - lastFrameNanos > config.silence().toNanos()) {
      lastFrameNanos = nowNanos;
      stream.reset("no message received for " + config.silence().toMillis() + " ms");
    }
  }

  void close() {
    stream.close();
    lost("transport closed");
  }

  private Mailbox<Runnable> lane(long group) {
    return lanes.get((int) Long.remainderUnsigned(group, LANES));
  }

  /** Fails a call without sending it. The callback does not run on the calling thread. */
  void fail(InvokeCallback callback, String reason) {
    executor.execute(() -> callback.complete(null, Calls.failed(reason)));
  }

  private void fail(Calls.Call call, Exception cause) {
    lane(call.group()).putBlocking(() -> call.callback().complete(null, cause));
  }

  private void complete(Calls.Call call, RaftMessage message) {
    if (!message.getFailure().isEmpty()) {
      fail(call, Calls.failed(message.getFailure()));
      return;
    }
    Message reply;
    try {
      reply = MessageTypes.parse(message.getType(), message.getPayload());
    } catch (InvalidProtocolBufferException e) {
      fail(call, Calls.failed("response cannot be decoded: " + e.getMessage()));
      return;
    }
    Runnable completion = () -> call.callback().complete(reply, null);
    if (call.caughtUp()
        && reply instanceof AppendEntriesResponse response
        && response.getSuccess()) {
      lane(call.group()).put(completion);
    } else {
      // The replicator may read old entries, start a snapshot or persist a new term.
      lane(call.group()).putBlocking(completion);
    }
  }

  private void onHeartbeatResponse(RaftHeartbeatResponse reply) {
    Optional<Calls.Call> call = calls.remove(reply.getCallId());
    if (call.isEmpty()) {
      return;
    }
    if (reply.getAsleep() && call.get().callback() instanceof HeartbeatCallback heartbeat) {
      heartbeat.onAsleep().run();
    }
    Message response;
    if (reply.getFailure().isEmpty()) {
      AppendEntriesResponse.Builder built = AppendEntriesResponse.newBuilder()
          .setSuccess(reply.getSuccess())
          .setTerm(reply.getTerm());
      if (reply.hasLastIndex()) {
        built.setLastLogIndex(reply.getLastIndex());
      }
      response = built.build();
    } else {
      response = ErrorResponse.newBuilder()
          .setErrorCode(-1)
          .setErrorMsg(reply.getFailure())
          .build();
    }
    call.get().callback().complete(response, null);
  }

  private void take(RaftFrame frame) {
    lastFrameNanos = System.nanoTime();
    for (RaftMessage message : frame.getMessagesList()) {
      Optional<Calls.Call> call = calls.remove(message.getCallId());
      call.ifPresent(open -> complete(open, message));
    }
    List<RaftHeartbeatResponse> responses = frame.getHeartbeatResponsesList();
    if (!responses.isEmpty()) {
      executor.execute(() -> responses.forEach(this::onHeartbeatResponse));
    }
    if (frame.hasCheckLeaderResponse()) {
      // The reads of all groups go on together, and what arrived meanwhile shares the next message.
      confirmed(frame.getCheckLeaderResponse());
    }
  }

  private void confirmed(CheckLeaderResponse response) {
    if (confirms.onResponse(response)) {
      flush();
    }
  }

  private void lost(String reason) {
    confirms.lost();
    for (Calls.Call call : calls.removeAll()) {
      fail(call, Calls.failed(reason));
    }
  }

  /** Receives the events of the stream. */
  private final class Events implements PeerStream.Listener {
    @Override
    public void frame(RaftFrame frame) {
      LocalRunQueue.handle(() -> take(frame));
    }

    @Override
    public void lost(String reason) {
      PeerLink.this.lost(reason);
    }

    @Override
    public void connected() {
      inbound.reached(store);
    }

    @Override
    public void unreachable() {
      inbound.unreachable(store);
    }
  }
}
