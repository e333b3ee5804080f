package io.quorate.peers;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KVGrpc.KVStub;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Client of any server with etcd's API, with one connection per endpoint, used in turns. It is gRPC's own client without
 * a further layer: client and servers share the machine, so an expensive client would distort the result. Thread-safe.
 */
final class EtcdClient implements KeyValueClient {
  private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

  private final List<ManagedChannel> channels;
  private final List<KVStub> stores;
  private final AtomicInteger turn = new AtomicInteger();
  private final AtomicBoolean watching = new AtomicBoolean();
  /**
   * Futures by revision. Each completes when the event of that revision arrives, before or after the response to the
   * put.
   */
  private final Map<Long, CompletableFuture<Void>> heard = new ConcurrentHashMap<>();

  EtcdClient(List<String> endpoints) {
    this.channels = endpoints.stream()
        .map(endpoint -> NettyChannelBuilder.forTarget(
                endpoint.replaceFirst("^http://", ""), InsecureChannelCredentials.create())
            .directExecutor()
            .build())
        .toList();
    this.stores = channels.stream().map(KVGrpc::newStub).toList();
  }

  private CompletableFuture<PutResponse> write(byte[] key, byte[] value) {
    PutRequest request =
        PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    return Answer.to(answer -> next().put(request, answer));
  }

  @Override
  public CompletableFuture<?> put(byte[] key, byte[] value) {
    return write(key, value);
  }

  @Override
  public CompletableFuture<byte[]> get(byte[] key) {
    RangeRequest request = RangeRequest.newBuilder().setKey(bytes(key)).build();
    return Answer.<RangeResponse>to(answer -> next().range(request, answer))
        .thenApply(found ->
            found.getKvsCount() == 0 ? null : found.getKvs(0).getValue().toByteArray());
  }

  @Override
  public CompletableFuture<List<byte[]>> scan(byte[] from, int limit) {
    RangeRequest request = RangeRequest.newBuilder()
        .setKey(bytes(from))
        .setRangeEnd(FIRST_KEY)
        .setLimit(limit)
        .build();
    return Answer.<RangeResponse>to(answer -> next().range(request, answer))
        .thenApply(found ->
            found.getKvsList().stream().map(kv -> kv.getValue().toByteArray()).toList());
  }

  /** After the first call, use only this method for puts: events that no call waits for stay in memory. */
  @Override
  public CompletableFuture<?> putAndAwaitEvent(byte[] key, byte[] value) {
    if (watching.compareAndSet(false, true)) {
      watch();
    }
    return write(key, value).thenCompose(put -> {
      long revision = put.getHeader().getRevision();
      return at(revision).thenRun(() -> heard.remove(revision));
    });
  }

  private void watch() {
    CompletableFuture<Void> created = new CompletableFuture<>();
    WatchGrpc.newStub(channels.get(0))
        .watch(new StreamObserver<>() {
          @Override
          public void onNext(WatchResponse response) {
            created.complete(null);
            for (Event event : response.getEventsList()) {
              at(event.getKv().getModRevision()).complete(null);
            }
          }

          @Override
          public void onError(Throwable failure) {
            created.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {}
        })
        .onNext(WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder().setKey(FIRST_KEY).setRangeEnd(FIRST_KEY))
            .build());
    created.join();
  }

  private CompletableFuture<Void> at(long revision) {
    return heard.computeIfAbsent(revision, unheard -> new CompletableFuture<>());
  }

  private static ByteString bytes(byte[] own) {
    return UnsafeByteOperations.unsafeWrap(own);
  }

  private KVStub next() {
    return stores.get(Math.floorMod(turn.getAndIncrement(), stores.size()));
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
