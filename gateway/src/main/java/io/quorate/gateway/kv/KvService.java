package io.quorate.gateway.kv;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.client.ClientState;
import io.quorate.client.DeleteOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.ReadMemory;
import io.quorate.client.RequestContext;
import io.quorate.client.RequestOptions;
import io.quorate.client.RevisionFilter;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.placement.OracleState;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.call.CallMemory;
import io.quorate.gateway.call.CallTime;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.gateway.call.ResponseHeaders;
import io.quorate.gateway.call.ReturnedRevisions;
import io.quorate.gateway.call.StreamMemory;
import io.quorate.gateway.call.UnaryResponder;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.gateway.large.LargeMethods;
import io.quorate.memory.RequestMemory;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestLimits;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.CompactionResponse;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RangeStreamResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.TxnRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * etcd's KV service over all regions. Any replica may serve a {@code serializable} range, within
 * the limits of {@link SerializableReads}. All other reads are linearizable. Owned by a gateway.
 * Calls arrive on I/O threads and never block.
 */
public final class KvService extends KVGrpc.KVImplBase {
  /** Timeout of a physical compaction without a deadline. */
  private static final Duration PHYSICAL_MAX = Duration.ofMinutes(1);

  /** The numbers in a response may have more digits at the next read. */
  private static final int HEADER_SLACK_BYTES = 64;

  private final QuorateClient client;
  private final ClientState known;
  private final ResponseHeaders headers;
  private final LargeRange large;
  private final WriteResponses writes;
  private final RequestMemory memory;
  private final Executor disk;
  private final AtomicInteger gets = new AtomicInteger();
  private final ReturnedRevisions returned;
  private final SerializableReads serializable;

  /**
   * Creates the service.
   *
   * @param disk reads and writes large responses
   */
  public KvService(
      QuorateClient client, ResponseHeaders headers, RequestMemory memory, Executor disk) {
    this.client = client;
    this.known = new ClientState(client);
    this.headers = headers;
    this.returned = headers.returned();
    this.serializable = new SerializableReads(returned, Duration.ofSeconds(1));

    this.memory = memory;
    this.disk = disk;
    this.large = new LargeRange(client, headers);
    this.writes = new WriteResponses(client, large, headers, () -> new LargeMessage(memory, disk));
    // PD's revision covers what an earlier process of this endpoint has returned. If the request
    // fails, the next write or linearizable read takes its place.
    Futures.onComplete(now(), (state, failure) -> {
      if (state != null) {
        returned.returnedCurrent(state.revision());
      }
    });
  }

  /** Returns the service with the methods whose responses can be a {@link LargeMessage}. */
  public ServerServiceDefinition definition() {
    return LargeMethods.replace(
        bindService(),
        List.of(
            ServerMethodDefinition.create(
                LargeMethods.of(KVGrpc.getRangeMethod()),
                ServerCalls.asyncUnaryCall(this::serveRange)),
            ServerMethodDefinition.create(
                LargeMethods.of(KVGrpc.getDeleteRangeMethod()),
                ServerCalls.asyncUnaryCall(this::serveDeleteRange)),
            ServerMethodDefinition.create(
                LargeMethods.of(KVGrpc.getTxnMethod()),
                ServerCalls.asyncUnaryCall(this::serveTxn))));
  }

  private void serveRange(RangeRequest request, StreamObserver<Object> responseObserver) {

    Optional<Duration> time = CallTime.left();
    CallMemory memory = CallMemory.current();
    UnaryResponder.send(responseObserver, () -> {
      KeyRange keys = KvRequests.range(request.getKey(), request.getRangeEnd());
      RangeOptions options = timed(KvRequests.options(request), time);
      if (keys.isSingle() || keys.isEmpty() || options.countOnly()) {
        Optional<Duration> limit = CallTime.ofGet(gets.getAndIncrement());
        return CompletableFuture.completedFuture(timed(options, limit))
            .thenCompose(limited -> get(keys, limited, memory))
            .whenComplete((response, failure) -> gets.decrementAndGet());
      }
      return memory
          .awaitPage()
          .thenCompose(reserved -> small(keys, options, memory.ofSmallResponse()))
          .<Object>thenApply(whole -> whole)
          .exceptionallyCompose(failure -> WriteResponses.isTooLarge(failure)
              ? large(memory, response -> large.read(keys, options, response))
              : CompletableFuture.failedFuture(failure));
    });
  }

  /**
   * Reads at most one key. If its response finds no memory, it is dropped, and read again when that
   * much is reserved.
   */
  private CompletableFuture<Object> get(KeyRange keys, RangeOptions options, CallMemory memory) {
    return small(keys, options, memory.ofRead(ReadMemory.UNLIMITED)).thenCompose(whole -> {
      int bytes = whole.getSerializedSize();
      return memory.tryHold(bytes)
          ? CompletableFuture.<Object>completedFuture(whole)
          : memory
              .await(bytes + HEADER_SLACK_BYTES)
              .thenCompose(held -> get(keys, options, memory));
    });
  }

  private CompletableFuture<Object> large(
      CallMemory call, Function<LargeMessage, CompletableFuture<Void>> build) {
    LargeMessage response = new LargeMessage(memory, disk);
    return call.sendLarge(response, () -> build.apply(response));
  }

  private CompletableFuture<RangeResponse> small(
      KeyRange keys, RangeOptions options, RequestContext context) {
    if (options.revision() == 0) {
      return read(keys, options, context)
          .thenApply(result -> KvResponses.range(headers.at(result.revision()), result));
    }
    // The header contains the current revision, whichever revision is read.
    return now().thenCombine(scan(keys, options, context), (state, result) -> {
      if (keys.isEmpty()) {
        requireReadable(options.revision(), state);
      }
      returned.shown(keys, result);
      return KvResponses.range(headers.at(state.revision()), result);
    });
  }

  /**
   * Reads a range. Without limit and filter the result contains all keys, so their number is the
   * count. A separate count would scan a large region for each page.
   */
  private CompletableFuture<RangeResult> scan(
      KeyRange keys, RangeOptions options, RequestContext context) {
    boolean all = !options.countOnly()
        && options.limit() == 0
        && options.filter().equals(RevisionFilter.NONE);
    return all
        ? client
            .execute(new TxnOp.Range(keys, options.withoutCount()), context.options())
            .thenApply(found -> new RangeResult(
                found.revision(), found.kvs(), found.more(), found.kvs().size()))
        : client.execute(new TxnOp.Range(keys, options), context.options());
  }

  /**
   * Reads the current state, or for serializable reads a state that some replica of each region can
   * serve.
   */
  private CompletableFuture<RangeResult> read(
      KeyRange keys, RangeOptions options, RequestContext context) {
    Supplier<CompletableFuture<RangeResult>> fromLeaders =
        () -> scan(keys, options.withoutStale(), context).thenApply(result -> {
          returned.returnedCurrent(result.revision());
          return result;
        });
    return (options.stale()
            ? serializable.read(keys, () -> scan(keys, options, context), fromLeaders)
            : fromLeaders.get())
        .thenApply(result -> {
          returned.shown(keys, result);
          return result;
        });
  }

  /** Records the keys that a transaction has compared, read or changed. */
  private void observe(Txn txn, TxnResult result) {
    returned.returnedCurrent(result.revision());
    List<TxnOp> executed = result.succeeded() ? txn.success() : txn.failure();
    TxnOp.txn(new Txn(txn.compares(), executed, List.of()))
        .ranges(keys -> returned.changed(keys, result.revision()));
  }

  @Override
  public void rangeStream(
      RangeRequest request, StreamObserver<RangeStreamResponse> responseObserver) {
    var call = (ServerCallStreamObserver<RangeStreamResponse>) responseObserver;
    Optional<Duration> time = CallTime.left();
    if (request.getCountOnly()) {
      // The response is a single number, so there is nothing to stream.
      UnaryResponder.send(
          new Wrapped(responseObserver),
          () -> small(
              KvRequests.range(request.getKey(), request.getRangeEnd()),
              timed(KvRequests.options(request), time),
              RequestContext.INLINE));
      return;
    }
    try {
      KeyRange keys = KvRequests.range(request.getKey(), request.getRangeEnd());
      RangeOptions options = timed(KvRequests.options(request), time).withoutStale();
      if (options.target() != SortTarget.KEY
          || options.order() != SortOrder.ASCENDING
          || !options.filter().equals(RevisionFilter.NONE)) {
        throw Status.UNIMPLEMENTED
            .withDescription(
                "quorate: a streamed range supports only ascending key order and no revision filters; use Range")
            .asRuntimeException();
      }
      if (keys.isEmpty()) {
        // No page would be read, and so no revision would be known or checked.
        UnaryResponder.send(
            new Wrapped(responseObserver), () -> small(keys, options, RequestContext.INLINE));
      } else {
        new RangeStream(client, headers, keys, options, call, new StreamMemory(memory)).begin();
      }
    } catch (RuntimeException refused) {
      responseObserver.onError(EtcdErrors.of(refused));
    }
  }

  /** Wraps a Range response as the only message of a stream. */
  private record Wrapped(StreamObserver<RangeStreamResponse> stream)
      implements StreamObserver<RangeResponse> {
    @Override
    public void onNext(RangeResponse response) {
      stream.onNext(RangeStreamResponse.newBuilder().setRangeResponse(response).build());
    }

    @Override
    public void onError(Throwable failure) {
      stream.onError(failure);
    }

    @Override
    public void onCompleted() {
      stream.onCompleted();
    }
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> responseObserver) {
    Optional<Duration> time = CallTime.ofWrite(request.getPrevKv());
    CallMemory memory = CallMemory.current();
    UnaryResponder.send(responseObserver, () -> {
      var options = KvRequests.options(request);
      Bytes key = KvRequests.key(request);
      return client
          .execute(new TxnOp.Put(key, Bytes.of(request.getValue()), options), timed(memory, time))
          .thenCompose(result -> {
            returned.returnedCurrent(result.revision());
            ResponseHeader header = headers.afterChange(KeyRange.single(key), result.revision());
            return writes.put(key, KvResponses.put(header, result), memory);
          });
    });
  }

  private void serveDeleteRange(
      DeleteRangeRequest request, StreamObserver<Object> responseObserver) {
    Optional<Duration> time = CallTime.ofWrite(request.getPrevKv());
    CallMemory memory = CallMemory.current();
    UnaryResponder.send(responseObserver, () -> {
      KeyRange keys = KvRequests.range(request.getKey(), request.getRangeEnd());
      DeleteOptions options = KvRequests.options(request);
      Txn same = new Txn(List.of(), List.of(TxnOp.delete(keys, options)), List.of());
      return writes.run(
          same,
          memory,
          one -> delete(keys, ((TxnOp.Delete) one.success().get(0)).options(), time, memory),
          (response, whole) -> writes.delete(keys, response, whole, memory));
    });
  }

  private CompletableFuture<DeleteRangeResponse> delete(
      KeyRange keys, DeleteOptions options, Optional<Duration> time, CallMemory memory) {
    return client
        .execute(new TxnOp.Delete(keys, options), timed(memory, time))
        .thenApply(result -> {
          returned.returnedCurrent(result.revision());
          return KvResponses.delete(headers.afterChange(keys, result.revision()), result);
        });
  }

  private void serveTxn(TxnRequest request, StreamObserver<Object> responseObserver) {
    Optional<Duration> time = CallTime.ofWrite(KvRequests.returnsPrevious(request));
    CallMemory memory = CallMemory.current();
    RequestLimits needed = RequestLimits.forOperations(KvRequests.operationCount(request));
    UnaryResponder.send(
        responseObserver,
        () -> known.limits(needed, time).thenCompose(limits -> {
          if (!limits.covers(needed)) {
            // As etcd, before any key is checked.
            throw EtcdErrors.TOO_MANY_OPERATIONS.asRuntimeException();
          }
          return run(KvRequests.txn(request), time, memory);
        }));
  }

  private static RequestOptions timed(CallMemory call, Optional<Duration> time) {
    RequestOptions options = call.requestContext().options();
    return time.map(options::withTimeout).orElse(options);
  }

  private CompletableFuture<Object> run(Txn txn, Optional<Duration> time, CallMemory memory) {
    return writes.run(
        txn,
        memory,
        one -> commit(one, time, memory),
        (result, whole) -> writes.txn(txn, result, whole, memory));
  }

  private CompletableFuture<TxnResult> commit(Txn txn, Optional<Duration> time, CallMemory memory) {
    return client.execute(new TxnOp.Nested(txn), timed(memory, time)).thenApply(result -> {
      observe(txn, result);
      return result;
    });
  }

  @Override
  public void compact(
      CompactionRequest request, StreamObserver<CompactionResponse> responseObserver) {
    Duration timeout = CallTime.left().orElse(PHYSICAL_MAX);
    UnaryResponder.send(responseObserver, () -> {
      CompletableFuture<Void> done = request.getPhysical()
          ? client.compactAndRemove(request.getRevision(), timeout)
          : client.compact(request.getRevision());
      return done.thenCompose(compacted -> now())
          .thenApply(state -> CompactionResponse.newBuilder()
              .setHeader(headers.at(state.revision()))
              .build());
    });
  }

  /**
   * Checks the revision for an empty range, which no region would check. etcd validates the
   * revision first.
   */
  private static void requireReadable(long revision, OracleState state) {
    if (revision > state.revision()) {
      throw EtcdErrors.FUTURE_REVISION.asRuntimeException();
    } else if (revision < state.compacted()) {
      throw EtcdErrors.COMPACTED.asRuntimeException();
    }
  }

  private CompletableFuture<OracleState> now() {
    return client.placement().oracle().current();
  }

  private static RangeOptions timed(RangeOptions options, Optional<Duration> time) {
    return time.map(options::withTimeout).orElse(options);
  }
}
