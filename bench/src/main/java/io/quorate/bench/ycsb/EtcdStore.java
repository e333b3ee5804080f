package io.quorate.bench.ycsb;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.StreamObserver;
import io.quorate.bench.setup.Endpoints;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.ClusterGrpc;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.etcd.mvcc.Event;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The client of etcd's API for all benchmarks and soaks. Reads are linearizable, and no request is
 * repeated. Thread-safe.
 */
public final class EtcdStore implements AsyncStore {
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS);

  private final Endpoints endpoints;
  private final AtomicBoolean watchesAll = new AtomicBoolean();
  private final CompletableFuture<Boolean> watchOfAllCreated = new CompletableFuture<>();

  /** By revision. An event may arrive before the response to its put. */
  private final Map<Long, CompletableFuture<Boolean>> events = new ConcurrentHashMap<>();

  /** @param endpoints closed with this client */
  public EtcdStore(Endpoints endpoints) {
    this.endpoints = endpoints;
  }

  /** Connects, and logs in if the options name a user. */
  public EtcdStore(String addresses, ConnectionOptions options) {
    this(Endpoints.of(addresses, options));
  }

  /** Connects without TLS and without a login. */
  public EtcdStore(List<String> addresses, Duration timeout) {
    this(Endpoints.plain(addresses, timeout));
  }

  /** Returns the connections, for requests that have no method here. */
  public Endpoints endpoints() {
    return endpoints;
  }

  private static ByteString bytes(byte[] own) {
    return UnsafeByteOperations.unsafeWrap(own);
  }

  private static PutRequest putRequest(byte[] key, byte[] value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
  }

  /** Completes with the revision of the put. */
  @Override
  public CompletableFuture<Long> put(byte[] key, byte[] value) {
    return endpoints
        .call(KVGrpc.getPutMethod(), putRequest(key, value))
        .thenApply(response -> response.getHeader().getRevision());
  }

  /** After the first call, all puts must use this method: other events would stay in memory. */
  @Override
  public CompletableFuture<?> putAndAwaitEvent(byte[] key, byte[] value) {
    if (!watchesAll.getAndSet(true)) {
      watch(
          KeyRange.ALL,
          0,
          event -> eventAt(event.getKv().getModRevision()).complete(true),
          watchOfAllCreated);
    }
    return watchOfAllCreated
        .thenCompose(_ -> put(key, value))
        .thenCompose(revision -> eventAt(revision).thenRun(() -> events.remove(revision)));
  }

  private CompletableFuture<Boolean> eventAt(long revision) {
    return events.computeIfAbsent(revision, _ -> new CompletableFuture<>());
  }

  /**
   * Watches a range at the first server until this client is closed, and resumes after an error.
   */
  public void watch(KeyRange range, Consumer<Event> onEvent) {
    watch(range, 0, onEvent, new CompletableFuture<>());
  }

  private void watch(
      KeyRange range, long start, Consumer<Event> onEvent, CompletableFuture<Boolean> created) {
    WatchRequest.Builder create = WatchRequest.newBuilder();
    create
        .getCreateRequestBuilder()
        .setKey(EtcdClient.border(range.start()))
        .setRangeEnd(EtcdClient.border(range.end()))
        .setStartRevision(start);
    WatchGrpc.newStub(endpoints.channel(0))
        .watch(new StreamObserver<>() {
          private long next = start;

          @Override
          public void onNext(WatchResponse response) {
            created.complete(true);
            for (Event event : response.getEventsList()) {
              next = event.getKv().getModRevision() + 1;
              onEvent.accept(event);
            }
          }

          @Override
          public void onError(Throwable failure) {
            created.completeExceptionally(failure);
            onCompleted();
          }

          @Override
          public void onCompleted() {
            if (!endpoints.isClosed()) {
              AFTER_PAUSE.execute(() -> watch(range, next, onEvent, created));
            }
          }
        })
        .onNext(create.build());
  }

  private CompletableFuture<RangeResponse> read(byte[] key) {
    return endpoints.call(
        KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(bytes(key)).build());
  }

  private static byte @Nullable [] value(RangeResponse found) {
    return found.getKvsCount() == 0 ? null : found.getKvs(0).getValue().toByteArray();
  }

  @Override
  public CompletableFuture<byte @Nullable []> get(byte[] key) {
    return read(key).thenApply(EtcdStore::value);
  }

  @Override
  public CompletableFuture<?> scan(byte[] from, int limit) {
    return range(from, new byte[1], limit);
  }

  @Override
  public CompletableFuture<List<byte[]>> range(byte[] from, byte[] end, int limit) {
    RangeRequest request = RangeRequest.newBuilder()
        .setKey(bytes(from))
        .setRangeEnd(bytes(end))
        .setLimit(limit)
        .build();
    return endpoints
        .call(KVGrpc.getRangeMethod(), request)
        .thenApply(found ->
            found.getKvsList().stream().map(kv -> kv.getValue().toByteArray()).toList());
  }

  @Override
  public CompletableFuture<Boolean> tryModify(
      byte[] key, Function<byte @Nullable [], byte[]> change) {
    return read(key).thenCompose(found -> {
      TxnRequest request = TxnRequest.newBuilder()
          .addCompare(Compare.newBuilder()
              .setKey(bytes(key))
              .setTarget(Compare.CompareTarget.MOD)
              .setResult(Compare.CompareResult.EQUAL)
              .setModRevision(found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision()))
          .addSuccess(
              RequestOp.newBuilder().setRequestPut(putRequest(key, change.apply(value(found)))))
          .build();
      return endpoints.call(KVGrpc.getTxnMethod(), request).thenApply(TxnResponse::getSucceeded);
    });
  }

  @Override
  public CompletableFuture<Boolean> delete(byte[] key) {
    DeleteRangeRequest request =
        DeleteRangeRequest.newBuilder().setKey(bytes(key)).build();
    return endpoints
        .call(KVGrpc.getDeleteRangeMethod(), request)
        .thenApply(done -> done.getDeleted() > 0);
  }

  /** Reads all keys, like {@code etcdctl get '' --prefix}. */
  public CompletableFuture<RangeResponse> readAll(boolean keysOnly) {
    ByteString unbounded = bytes(new byte[1]);
    return endpoints.call(
        KVGrpc.getRangeMethod(),
        RangeRequest.newBuilder()
            .setKey(unbounded)
            .setRangeEnd(unbounded)
            .setKeysOnly(keysOnly)
            .build());
  }

  /** Completes with the id of a new lease. */
  public CompletableFuture<Long> grant(long ttlSeconds) {
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build();
    return endpoints
        .call(LeaseGrpc.getLeaseGrantMethod(), request)
        .thenApply(LeaseGrantResponse::getID);
  }

  /**
   * Completes with whether the lease exists. On the wire, a stream with one request and one
   * response equals a unary call.
   */
  public CompletableFuture<Boolean> keepAlive(long lease) {
    LeaseKeepAliveRequest request =
        LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return endpoints
        .call(LeaseGrpc.getLeaseKeepAliveMethod(), request)
        .thenApply(kept -> kept.getTTL() > 0);
  }

  public CompletableFuture<StatusResponse> status() {
    return endpoints.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
  }

  /** Returns the number of members of the cluster. */
  CompletableFuture<Integer> members() {
    return endpoints
        .call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
        .thenApply(MemberListResponse::getMembersCount);
  }

  @Override
  public void close() {
    endpoints.close();
  }
}
