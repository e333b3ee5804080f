package io.quorate.lab.failover;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.quorate.bench.setup.UnaryCall;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.etcd.mvcc.Event;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A client of etcd's API that chooses one of its servers for each request, and repeats no request.
 * Thread-safe.
 */
final class EtcdClient implements LightLoad.Client, AutoCloseable {
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS);

  private final List<ManagedChannel> servers;

  EtcdClient(List<String> addresses) {
    servers = addresses.stream()
        .map(address -> Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .disableRetry()
            .directExecutor()
            .build())
        .toList();
  }

  <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
    ManagedChannel server = servers.get(ThreadLocalRandom.current().nextInt(servers.size()));
    return UnaryCall.send(
        server.newCall(
            method,
            CallOptions.DEFAULT.withDeadlineAfter(
                LightLoad.TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)),
        request);
  }

  @Override
  public CompletableFuture<Long> put(ByteString key, ByteString value) {
    return call(
            KVGrpc.getPutMethod(),
            PutRequest.newBuilder().setKey(key).setValue(value).build())
        .thenApply(response -> response.getHeader().getRevision());
  }

  @Override
  public CompletableFuture<?> get(ByteString key) {
    return call(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(key).build());
  }

  @Override
  public void watch(LongConsumer onEvent) {
    watch(LightLoad.PREFIX, 0, event -> onEvent.accept(event.getKv().getModRevision()));
  }

  /** Watches a prefix at the first server, and resumes after an error. */
  void watch(String prefix, long start, Consumer<Event> onEvent) {
    WatchRequest.Builder create = WatchRequest.newBuilder();
    create
        .getCreateRequestBuilder()
        .setKey(ByteString.copyFromUtf8(prefix))
        .setRangeEnd(KeyRange.prefix(Bytes.utf8(prefix)).end().toByteString())
        .setStartRevision(start);
    WatchGrpc.newStub(servers.get(0))
        .watch(new StreamObserver<>() {
          private long next = start;

          @Override
          public void onNext(WatchResponse response) {
            for (Event event : response.getEventsList()) {
              next = event.getKv().getModRevision() + 1;
              onEvent.accept(event);
            }
          }

          @Override
          public void onError(Throwable failure) {
            onCompleted();
          }

          @Override
          public void onCompleted() {
            if (!servers.get(0).isShutdown()) {
              AFTER_PAUSE.execute(() -> watch(prefix, next, onEvent));
            }
          }
        })
        .onNext(create.build());
  }

  @Override
  public void close() {
    servers.forEach(ManagedChannel::shutdownNow);
  }
}
