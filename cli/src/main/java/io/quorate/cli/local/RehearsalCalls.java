package io.quorate.cli.local;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** The calls of etcd's API that a rehearsal sends over one connection. Not thread-safe. */
final class RehearsalCalls implements AutoCloseable {
  private static final ByteString VALUE = ByteString.copyFrom(new byte[1000]);

  /** Short, so that leases also expire during the rehearsal. */
  private static final int LEASE_SECONDS = 2;

  private final ManagedChannel channel;
  private final KVGrpc.KVFutureStub kv;
  private long lastLease;

  RehearsalCalls(String address, ChannelCredentials credentials) {
    this.channel = Grpc.newChannelBuilder(address, credentials).directExecutor().build();
    this.kv = KVGrpc.newFutureStub(channel);
  }

  Future<?> put(Bytes key) {
    return kv.put(putRequest(key));
  }

  Future<?> get(Bytes key) {
    return kv.range(getRequest(key));
  }

  /**
   * Sends a conditional update as Kubernetes does. It fails if the key exists and {@code create} is
   * set.
   */
  Future<?> txn(Bytes key, boolean create) {
    return kv.txn(TxnRequest.newBuilder()
        .addCompare(Compare.newBuilder()
            .setKey(key.toByteString())
            .setTarget(Compare.CompareTarget.MOD)
            .setResult(create ? Compare.CompareResult.EQUAL : Compare.CompareResult.GREATER)
            .setModRevision(0))
        .addSuccess(RequestOp.newBuilder().setRequestPut(putRequest(key)))
        .addFailure(RequestOp.newBuilder().setRequestRange(getRequest(key)))
        .build());
  }

  private static PutRequest putRequest(Bytes key) {
    return PutRequest.newBuilder().setKey(key.toByteString()).setValue(VALUE).build();
  }

  private static RangeRequest getRequest(Bytes key) {
    return RangeRequest.newBuilder().setKey(key.toByteString()).build();
  }

  Future<?> grantLease() {
    return LeaseGrpc.newFutureStub(channel)
        .leaseGrant(LeaseGrantRequest.newBuilder()
            .setID(++lastLease)
            .setTTL(LEASE_SECONDS)
            .build());
  }

  Future<?> keepLeaseAlive() {
    CompletableFuture<Boolean> responded = new CompletableFuture<>();
    StreamObserver<LeaseKeepAliveRequest> stream =
        LeaseGrpc.newStub(channel).leaseKeepAlive(completing(responded));
    stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(lastLease).build());
    return responded.thenRun(stream::onCompleted);
  }

  /** Watches a range until the connection is closed. Completes when the watch is created. */
  Future<?> watch(KeyRange range) {
    CompletableFuture<Boolean> created = new CompletableFuture<>();
    WatchGrpc.newStub(channel)
        .watch(completing(created))
        .onNext(WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder()
                .setKey(range.start().toByteString())
                .setRangeEnd(range.end().toByteString())
                .setPrevKv(true))
            .build());
    return created;
  }

  private static <T> StreamObserver<T> completing(CompletableFuture<Boolean> firstResponse) {
    return new StreamObserver<>() {
      @Override
      public void onNext(T response) {
        firstResponse.complete(true);
      }

      @Override
      public void onError(Throwable failure) {
        firstResponse.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {
        onError(new IllegalStateException("the stream ended without a response"));
      }
    };
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
