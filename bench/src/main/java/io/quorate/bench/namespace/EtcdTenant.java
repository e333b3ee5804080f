package io.quorate.bench.namespace;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** One connection to etcd's API on a port of this machine. Thread-safe. */
final class EtcdTenant implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 60;

  private final ManagedChannel channel;
  private final LongAdder events = new LongAdder();

  EtcdTenant(int port) {
    channel = Grpc.newChannelBuilderForAddress(
            "127.0.0.1", port, InsecureChannelCredentials.create())
        .directExecutor()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  /** Blocks, also until the port is open. */
  <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    return ClientCalls.blockingUnaryCall(
        channel,
        method,
        CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS),
        request);
  }

  void put(String key, ByteString value) {
    call(
        KVGrpc.getPutMethod(),
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(value)
            .build());
  }

  void readAll() {
    ByteString all = ByteString.copyFrom(new byte[1]);
    call(
        KVGrpc.getRangeMethod(),
        RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build());
  }

  void grant(long seconds) {
    call(
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setTTL(seconds).build());
  }

  /** Watches the keys on one stream. Blocks until the watches exist. */
  void watch(List<String> keys) {
    CompletableFuture<Void> created = new CompletableFuture<>();
    StreamObserver<WatchRequest> stream = WatchGrpc.newStub(channel)
        .withWaitForReady()
        .watch(new StreamObserver<>() {
          private int missing = keys.size();

          @Override
          public void onNext(WatchResponse response) {
            events.add(response.getEventsCount());
            if (response.getCreated() && --missing == 0) {
              created.complete(null);
            }
          }

          @Override
          public void onError(Throwable failure) {
            created.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {}
        });
    keys.forEach(key -> stream.onNext(WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .build()));
    created.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
  }

  long events() {
    return events.sum();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
