package io.quorate.bench.network;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.etcd.lock.LockGrpc;
import io.quorate.proto.etcd.lock.LockRequest;
import io.quorate.proto.etcd.lock.UnlockRequest;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The requests of the benchmark, by etcd's API. Blocks. A failure is a
 * {@code StatusRuntimeException}.
 */
record EtcdCalls(Channel channel) {
  private static final long TIMEOUT_SECONDS = 10;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);

  static void pause(Duration time) {
    new CompletableFuture<Boolean>()
        .completeOnTimeout(true, time.toNanos(), TimeUnit.NANOSECONDS)
        .join();
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private static PutRequest putOf(String key) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(VALUE)
        .build();
  }

  private static ByteString endOf(String prefix) {
    return KeyRange.prefix(Bytes.utf8(prefix)).end().toByteString();
  }

  /** Returns the revision. */
  long put(String key) {
    return kv().put(putOf(key)).getHeader().getRevision();
  }

  /** Writes the keys at one revision, and returns it. */
  long putAll(String... keys) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (String key : keys) {
      txn.addSuccessBuilder().setRequestPut(putOf(key));
    }
    return kv().txn(txn.build()).getHeader().getRevision();
  }

  void get(String key) {
    kv().range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  void page(String prefix) {
    kv().range(RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix))
        .setRangeEnd(endOf(prefix))
        .setLimit(500)
        .build());
  }

  /**
   * Writes keys that all have this mod revision, as Kubernetes updates one. Returns their new
   * revision.
   */
  long update(long revision, String... keys) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (String key : keys) {
      txn.addCompareBuilder()
          .setKey(ByteString.copyFromUtf8(key))
          .setTarget(Compare.CompareTarget.MOD)
          .setModRevision(revision);
      txn.addSuccessBuilder().setRequestPut(putOf(key));
      txn.addFailureBuilder()
          .setRequestRange(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)));
    }
    TxnResponse response = kv().txn(txn.build());
    if (!response.getSucceeded()) {
      throw new IllegalStateException("a key has changed since revision " + revision);
    }
    return response.getHeader().getRevision();
  }

  long grant(long ttlSeconds) {
    return LeaseGrpc.newBlockingStub(channel)
        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build())
        .getID();
  }

  /**
   * Returns whether the lease exists. On the wire, a stream with one request and one response
   * equals a unary call.
   */
  boolean keepAlive(long lease) {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    LeaseKeepAliveRequest request =
        LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return ClientCalls.blockingUnaryCall(
                channel, LeaseGrpc.getLeaseKeepAliveMethod(), options, request)
            .getTTL()
        > 0;
  }

  /** Takes a lock, and returns the call that releases it. */
  Runnable lock(String name, long lease) {
    LockGrpc.LockBlockingStub locks =
        LockGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    ByteString key = locks
        .lock(LockRequest.newBuilder()
            .setName(ByteString.copyFromUtf8(name))
            .setLease(lease)
            .build())
        .getKey();
    return () -> locks.unlock(UnlockRequest.newBuilder().setKey(key).build());
  }

  /**
   * Starts a watch, which ends with the current gRPC context. Its first response says that it was
   * created.
   */
  Iterator<WatchResponse> watch(String prefix) {
    WatchRequest create = WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(prefix))
            .setRangeEnd(endOf(prefix)))
        .build();
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.MINUTES);
    return ClientCalls.blockingServerStreamingCall(
        channel, WatchGrpc.getWatchMethod(), options, create);
  }

  StatusResponse status() {
    return MaintenanceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .status(StatusRequest.getDefaultInstance());
  }
}
