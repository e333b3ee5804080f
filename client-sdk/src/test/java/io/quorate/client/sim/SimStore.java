package io.quorate.client.sim;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionError;
import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.proto.GetResponse;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.RequestBatch;
import io.quorate.proto.Response;
import io.quorate.proto.ResponseBatch;
import io.quorate.proto.StoreServiceGrpc;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Fake store. It checks region, epoch, range and leader like a real one, and then executes the
 * request on the keyspace.
 */
public final class SimStore extends StoreServiceGrpc.StoreServiceImplBase implements AutoCloseable {
  /** Selects the fault for a request. Null means no fault. */
  public interface Fault extends Function<Request, @Nullable Outcome> {}

  /** Fault of a request. */
  public enum Outcome {
    /** Does not execute the request and never responds. */
    SWALLOW,
    /** Executes the request, then closes the stream before the response. */
    BREAK_AFTER,
    /** Closes the stream without executing the request. */
    BREAK_BEFORE,
    /** Responds with an indeterminate outcome. */
    INDETERMINATE,
    /** Responds that the store is busy. */
    BUSY
  }

  private final SimCluster cluster;
  private final long id;
  private final int port;
  private volatile int announced;
  private Server server;
  private final AtomicInteger batches = new AtomicInteger();
  private final Queue<Request> seen = new ConcurrentLinkedQueue<>();
  private final List<StreamObserver<ResponseBatch>> streams = new CopyOnWriteArrayList<>();
  private volatile @Nullable Fault fault;
  private volatile Function<Request, Optional<Response.Builder>> script = any -> Optional.empty();
  private volatile boolean busy;
  private volatile int pageKeys = Integer.MAX_VALUE;

  SimStore(SimCluster cluster, long id) {
    this.cluster = cluster;
    this.id = id;
    this.server = SimCluster.serve(this, 0);
    this.port = server.getPort();
    this.announced = port;
  }

  public long id() {
    return id;
  }

  public int port() {
    return port;
  }

  /** Returns the port that clients receive. */
  int announced() {
    return announced;
  }

  /** Makes clients connect to this port, which forwards to the store. */
  public void announce(int forwarded) {
    announced = forwarded;
  }

  public int batches() {
    return batches.get();
  }

  /** Returns the received requests, oldest first. */
  public List<Request> seen() {
    return List.copyOf(seen);
  }

  public void fault(@Nullable Fault next) {
    fault = next;
  }

  /** Sets the responses of some requests. These are not executed. */
  public void script(Function<Request, Optional<Response.Builder>> responses) {
    script = responses;
  }

  /** Limits the number of keys per page, as if larger pages exceeded the size limit. */
  public void pageKeys(int keys) {
    pageKeys = keys;
  }

  /** Reports a shortage of processor time in all later messages. */
  public void reportBusy() {
    busy = true;
  }

  public void breakStreams() {
    streams.forEach(stream ->
        stream.onError(Status.UNAVAILABLE.withDescription("broken by test").asException()));
    streams.clear();
  }

  public void stop() {
    SimCluster.stop(server);
  }

  public void restart() {
    server = SimCluster.serve(this, port);
  }

  @Override
  public StreamObserver<RequestBatch> exchange(StreamObserver<ResponseBatch> responseObserver) {
    streams.add(responseObserver);
    return new StreamObserver<>() {
      @Override
      public void onNext(RequestBatch batch) {
        batches.incrementAndGet();
        ArrayDeque<Request> requests = new ArrayDeque<>(batch.getRequestsList());
        ResponseBatch.Builder responses = ResponseBatch.newBuilder().setBusy(busy);
        for (Request request; (request = requests.poll()) != null; ) {
          seen.add(request);
          Fault current = fault;
          Outcome decision = current == null ? null : current.apply(request);
          if (decision == Outcome.BREAK_AFTER || decision == Outcome.BREAK_BEFORE) {
            if (decision == Outcome.BREAK_AFTER) {
              respond(request);
            }
            streams.remove(responseObserver);
            responseObserver.onError(
                Status.UNAVAILABLE.withDescription("broken by test").asException());
            return;
          }
          if (decision != Outcome.SWALLOW) {
            responses.addResponses(
                decision == null ? respond(request) : error(request, errorOf(decision)));
          }
        }
        if (responses.getResponsesCount() > 0) {
          responseObserver.onNext(responses.build());
        }
      }

      @Override
      public void onError(Throwable failure) {
        streams.remove(responseObserver);
      }

      @Override
      public void onCompleted() {
        responseObserver.onCompleted();
      }
    };
  }

  private static RegionError errorOf(Outcome decision) {
    return decision == Outcome.BUSY
        ? new RegionError.ServerBusy(1, "queue full")
        : new RegionError.Indeterminate("proposed, then the leader stepped down");
  }

  private static Response error(Request request, RegionError error) {
    return Response.newBuilder()
        .setRequestId(request.getRequestId())
        .setRegionError(Wire.error(error))
        .build();
  }

  private Response respond(Request request) {
    Optional<Response.Builder> scripted = script.apply(request);
    if (scripted.isPresent()) {
      return scripted.get().setRequestId(request.getRequestId()).build();
    }
    Optional<RegionError> refused = admission(request);
    return refused.isPresent() ? error(request, refused.get()) : apply(request);
  }

  private Optional<RegionError> admission(Request request) {
    SimCluster.Region region = cluster.region(request.getRegionId());
    RegionId regionId = new RegionId(request.getRegionId());
    if (region == null || region.descriptor().peers().stream().noneMatch(this::isMine)) {
      return Optional.of(new RegionError.RegionNotFound(regionId, "not here"));
    }
    if (region.leader().isEmpty() || !isMine(region.leader().get())) {
      return Optional.of(new RegionError.NotLeader(regionId, region.leader(), "not leader"));
    }
    if (!Wire.epoch(request.getEpoch()).equals(region.descriptor().epoch())) {
      List<io.quorate.model.RegionDescriptor> current = cluster.regions(span(request)).stream()
          .map(SimCluster.Region::descriptor)
          .toList();
      return Optional.of(new RegionError.EpochMismatch(current, "epoch"));
    }
    if (!region.descriptor().range().contains(span(request))) {
      return Optional.of(new RegionError.KeyOutOfRange(region.descriptor(), "out of range"));
    }
    return Optional.empty();
  }

  private boolean isMine(Peer peer) {
    return peer.store().value() == id;
  }

  private static KeyRange span(Request request) {
    if (SimTransactions.knows(request)) {
      return SimTransactions.span(request);
    }
    return switch (request.getBodyCase()) {
      case GET -> KeyRange.single(Bytes.of(request.getGet().getKey()));
      case PUT -> KeyRange.single(Bytes.of(request.getPut().getKey()));
      case RANGE -> Wire.range(request.getRange().getRange());
      case DELETE_RANGE -> Wire.range(request.getDeleteRange().getRange());
      default ->
        KeyRange.single(Bytes.of(request.getTxn().getSuccess(0).getPut().getKey()));
    };
  }

  private Response apply(Request request) {
    SimKeyspace keyspace = cluster.keyspace();
    Response.Builder response = Response.newBuilder().setRequestId(request.getRequestId());
    synchronized (keyspace) {
      Response before = request.hasNewestKnown() ? keyspace.named(request.getSequence()) : null;
      if (before != null) {
        return before.toBuilder().setRequestId(request.getRequestId()).build();
      }
      SimTransactions transactions = cluster.transactions();
      if (SimTransactions.knows(request)) {
        return transactions.apply(request, response).build();
      }
      boolean reads = request.hasGet() || request.hasRange();
      Optional<Refusal> locked =
          transactions.lockedFor(span(request), !reads, request.getPastTxnsList());
      if (locked.isPresent()) {
        return response
            .setRevision(keyspace.revision())
            .setRefusal(locked.get())
            .build();
      }
      switch (request.getBodyCase()) {
        case GET -> {
          GetResponse.Builder get = GetResponse.newBuilder();
          keyspace
              .get(Bytes.of(request.getGet().getKey()), keyspace.revision())
              .ifPresent(get::setKv);
          response.setGet(get);
        }
        case PUT -> {
          if (request.getPut().getLease() != 0) {
            return response
                .setRefusal(Refusal.newBuilder()
                    .setCode(RefusalCode.LEASE_NOT_FOUND)
                    .setMessage("requested lease not found"))
                .build();
          }
          long at = keyspace.nextRevisions(1);
          response.setRevision(at).setPut(keyspace.put(request.getPut(), at));
        }
        case DELETE_RANGE -> {
          long at = keyspace.nextRevisions(1);
          response.setRevision(at).setDeleteRange(keyspace.delete(request.getDeleteRange(), at));
        }
        case TXN -> {
          long at = keyspace.nextRevisions(1);
          response.setRevision(at).setTxn(keyspace.txn(request.getTxn(), at));
        }
        case RANGE -> {
          long at = request.getRange().getRevision() == 0
              ? keyspace.revision()
              : request.getRange().getRevision();
          response.setRevision(at).setRange(keyspace.range(request.getRange(), at, pageKeys));
        }
        default -> throw new IllegalArgumentException("not simulated: " + request.getBodyCase());
      }
    }
    Response reply = response.build();
    if (request.hasNewestKnown()) {
      keyspace.remember(request.getSequence(), reply);
    }
    return reply;
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
