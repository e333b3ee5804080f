package io.quorate.raft.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.concurrent.ReadyThresholds;
import io.quorate.memory.MemoryPool;
import io.quorate.proto.CheckLeaderRequest;
import io.quorate.proto.CheckLeaderResponse;
import io.quorate.proto.RaftFrame;
import io.quorate.proto.RaftHeartbeatResponse;
import io.quorate.proto.RaftMessage;
import io.quorate.proto.RaftTransportGrpc;
import io.quorate.proto.SnapshotFetch;
import io.quorate.proto.SnapshotPiece;
import io.quorate.proto.WakeUp;
import io.quorate.raft.mailbox.LocalRunQueue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the streams that other stores open to this store. gRPC calls it on its threads. A newer
 * stream from the same store replaces the older one.
 */
final class RaftTransportService extends RaftTransportGrpc.RaftTransportImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(RaftTransportService.class);
  private static final int READY_BYTES = 1 << 20;

  /** Receives the start and the end of streams. A stream that is replaced has no end. */
  interface Listener {
    void opened(long store);

    void ended(long store);
  }

  private record Receiver(long store, long group) {}

  private final StoreIdentity self;
  private final TransportConfig config;
  private final PeerAddresses others;
  private final Inbound inbound;
  private final Executor executor;
  private final Listener listener;
  private final Map<Long, Incoming> streams = new ConcurrentHashMap<>();
  private final Map<Receiver, SnapshotResponse> downloads = new ConcurrentHashMap<>();
  private volatile boolean closed;

  RaftTransportService(
      StoreIdentity self,
      TransportConfig config,
      PeerAddresses others,
      Inbound inbound,
      Executor executor,
      Listener listener) {
    this.self = self;
    this.config = config;
    this.others = others;
    this.inbound = inbound;
    this.executor = executor;
    this.listener = listener;
  }

  @Override
  public StreamObserver<RaftFrame> exchange(StreamObserver<RaftFrame> responses) {
    return new Incoming((ServerCallStreamObserver<RaftFrame>) responses);
  }

  @Override
  public void fetchSnapshot(SnapshotFetch request, StreamObserver<SnapshotPiece> response) {
    Receiver receiver = new Receiver(request.getEnvelope().getFromStore(), request.getGroupId());
    SnapshotResponse out = new SnapshotResponse(
        (ServerCallStreamObserver<SnapshotPiece>) response,
        ended -> downloads.remove(receiver, ended));
    Optional<String> mismatch = Handshake.mismatch(
        RaftFrame.newBuilder().setEnvelope(request.getEnvelope()).build(), self, 0, others);
    if (mismatch.isPresent() || closed) {
      out.refuse(mismatch.orElse(others.kind() + " is stopping"));
    } else {
      Optional.ofNullable(downloads.put(receiver, out)).ifPresent(SnapshotResponse::replace);
      inbound.snapshot(request, out);
    }
  }

  void close() {
    closed = true;
    streams
        .values()
        .forEach(stream -> stream.refuse(Status.UNAVAILABLE, others.kind() + " is stopping"));
  }

  /** An incoming stream from another store. */
  private final class Incoming
      implements StreamObserver<RaftFrame>, OutboundBuffer.Stream, Inbound.Responder {
    private final ServerCallStreamObserver<RaftFrame> responses;
    private final OutboundBuffer outboundBuffer = new OutboundBuffer(
        config, MemoryPool.unlimited("Raft responses"), executor, frame -> false);
    private volatile long from;
    private volatile boolean ended;

    Incoming(ServerCallStreamObserver<RaftFrame> responses) {
      this.responses = responses;
      if (ReadyThresholds.SUPPORTED) {
        responses.setOnReadyThreshold(READY_BYTES);
      }
      responses.setOnReadyHandler(outboundBuffer::flush);
      responses.setOnCancelHandler(this::end);
    }

    @Override
    public void onNext(RaftFrame frame) {
      if (ended) {
        return;
      }
      if (from == 0) {
        handshake(frame);
        return;
      }
      if (frame.getStoreHeartbeat()) {
        inbound.storeHeartbeat(from);
      }
      for (WakeUp message : frame.getWakeUpsList()) {
        inbound.wakeUp(from, message);
      }
      if (frame.getMessagesCount() > 0) {
        LocalRunQueue.handle(() -> {
          for (RaftMessage message : frame.getMessagesList()) {
            inbound.request(from, message, this);
          }
        });
      }
      if (frame.getHeartbeatsCount() > 0) {
        inbound.onHeartbeats(from, frame.getHeartbeatsList(), this);
      }
      if (frame.hasCheckLeader()) {
        confirm(frame.getCheckLeader());
      }
      if (frame.getTruncationBoundsCount() > 0) {
        inbound.truncationBounds(from, frame.getTruncationBoundsList());
      }
      for (ByteString message : frame.getStoreMessagesList()) {
        inbound.word(from, message);
      }
    }

    private void handshake(RaftFrame first) {
      Optional<String> mismatch = Handshake.mismatch(first, self, 0, others);
      if (mismatch.isPresent() || closed) {
        refuse(Status.FAILED_PRECONDITION, mismatch.orElse(others.kind() + " is stopping"));
        return;
      }
      from = first.getEnvelope().getFromStore();
      Incoming older = streams.put(from, this);
      if (older != null) {
        older.refuse(Status.ABORTED, others.kind() + " " + from + " opened a newer stream");
      }
      listener.opened(from);
      responses.onNext(Handshake.to(from, first.getEnvelope().getFromIncarnation(), self, others));
      outboundBuffer.attach(this, Loops.ofThisThread());
    }

    /** Answers on the stream's thread: the check is a fast lookup, and every read waits for it. */
    private void confirm(CheckLeaderRequest checkLeaderRequest) {
      CheckLeaderResponse.Builder response =
          CheckLeaderResponse.newBuilder().setRound(checkLeaderRequest.getRound());
      for (int i = 0; i < checkLeaderRequest.getGroupsCount(); i++) {
        if (inbound.refuses(checkLeaderRequest.getGroups(i))) {
          response.addRefused(i);
        }
      }
      outboundBuffer.offerConfirmResponse(response.build());
    }

    @Override
    public void onError(Throwable failure) {
      end();
    }

    @Override
    public void onCompleted() {
      end();
      complete(null);
    }

    void refuse(Status status, String reason) {
      LOG.info(
          "stream rejected: {}={} from_{}={} cause={}",
          others.kind(),
          self.storeId(),
          others.kind(),
          from,
          reason);
      end();
      complete(status.withDescription(reason));
    }

    private void complete(@Nullable Status failure) {
      try {
        if (failure == null) {
          responses.onCompleted();
        } else {
          responses.onError(failure.asRuntimeException());
        }
      } catch (IllegalStateException alreadyOver) {
        LOG.debug("stream already closed: from_store={}", from);
      }
    }

    private void end() {
      if (ended) {
        return;
      }
      ended = true;
      outboundBuffer.detach();
      if (from != 0 && streams.remove(from, this) && !closed) {
        listener.ended(from);
      }
    }

    @Override
    public boolean isReady() {
      return responses.isReady();
    }

    @Override
    public void send(RaftFrame frame) {
      responses.onNext(frame);
    }

    @Override
    public void respond(long callId, Message response) {
      send(RaftMessage.newBuilder()
          .setCallId(callId)
          .setAnswer(true)
          .setType(MessageTypes.number(response))
          .setPayload(response.toByteString())
          .build());
    }

    @Override
    public void refuse(long callId, String reason) {
      send(RaftMessage.newBuilder()
          .setCallId(callId)
          .setAnswer(true)
          .setFailure(reason)
          .build());
    }

    @Override
    public void onHeartbeats(List<RaftHeartbeatResponse> responses) {
      outboundBuffer.offerHeartbeatResponses(responses);
    }

    private void send(RaftMessage response) {
      if (!ended && !outboundBuffer.offer(response)) {
        // The other store cannot continue without these responses. A new stream starts with an
        // empty queue.
        refuse(Status.RESOURCE_EXHAUSTED, "response queue is full for store " + from);
      }
    }
  }
}
