package io.quorate.soak.etcd;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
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
import io.quorate.proto.etcd.RangeResponse;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Blocking requests by etcd's API. A failure is a {@code StatusRuntimeException}. Thread-safe.
 *
 * @param timeout of each request
 * @param waitsForPort whether a request waits for a connection, instead of failing without one
 */
public record EtcdCalls(Channel channel, Duration timeout, boolean waitsForPort) {
  private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  public EtcdCalls(Channel channel, Duration timeout) {
    this(channel, timeout, /* waitsForPort= */ false);
  }

  /** Sends one request and returns its only response. */
  public <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
    return ClientCalls.blockingUnaryCall(
        channel, method, waitsForPort ? options.withWaitForReady() : options, request);
  }

  private static PutRequest.Builder putOf(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(VALUE);
  }

  private static ByteString endOf(String prefix) {
    return KeyRange.prefix(Bytes.utf8(prefix)).end().toByteString();
  }

  /** Puts a value of 256 bytes, and returns the revision. */
  public long put(String key) {
    return put(key, VALUE);
  }

  public long put(String key, ByteString value) {
    return call(KVGrpc.getPutMethod(), putOf(key).setValue(value).build())
        .getHeader()
        .getRevision();
  }

  /** Reads all keys, like {@code etcdctl get '' --prefix}. */
  public RangeResponse readAll(boolean keysOnly) {
    return call(
        KVGrpc.getRangeMethod(),
        RangeRequest.newBuilder()
            .setKey(ZERO)
            .setRangeEnd(ZERO)
            .setKeysOnly(keysOnly)
            .build());
  }

  /** Writes the keys at one revision, and returns it. */
  public long putAll(String... keys) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (String key : keys) {
      txn.addSuccessBuilder().setRequestPut(putOf(key));
    }
    return call(KVGrpc.getTxnMethod(), txn.build()).getHeader().getRevision();
  }

  public void get(String key) {
    call(
        KVGrpc.getRangeMethod(),
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  public void page(String prefix) {
    call(
        KVGrpc.getRangeMethod(),
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(prefix))
            .setRangeEnd(endOf(prefix))
            .setLimit(500)
            .build());
  }

  /**
   * Writes keys that all have this mod revision, as Kubernetes updates one. Returns their new
   * revision.
   */
  public long update(long revision, String... keys) {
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
    TxnResponse response = call(KVGrpc.getTxnMethod(), txn.build());
    if (!response.getSucceeded()) {
      throw new IllegalStateException("a key has changed since revision " + revision);
    }
    return response.getHeader().getRevision();
  }

  public long grant(long ttlSeconds) {
    return call(
            LeaseGrpc.getLeaseGrantMethod(),
            LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build())
        .getID();
  }

  /**
   * Returns whether the lease exists. On the wire, a stream with one request and one response
   * equals a unary call.
   */
  public boolean keepAlive(long lease) {
    LeaseKeepAliveRequest request =
        LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return call(LeaseGrpc.getLeaseKeepAliveMethod(), request).getTTL() > 0;
  }

  /** Takes a lock, and returns the call that releases it. */
  public Runnable lock(String name, long lease) {
    ByteString key = call(
            LockGrpc.getLockMethod(),
            LockRequest.newBuilder()
                .setName(ByteString.copyFromUtf8(name))
                .setLease(lease)
                .build())
        .getKey();
    return () ->
        call(LockGrpc.getUnlockMethod(), UnlockRequest.newBuilder().setKey(key).build());
  }

  /**
   * Starts a watch, which ends with the current gRPC context. Its first response says that it was
   * created.
   */
  public Iterator<WatchResponse> watch(String prefix) {
    WatchRequest create = WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(prefix))
            .setRangeEnd(endOf(prefix)))
        .build();
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.MINUTES);
    return ClientCalls.blockingServerStreamingCall(
        channel, WatchGrpc.getWatchMethod(), options, create);
  }

  /** Watches the keys on one stream, and counts their events. Blocks until the watches exist. */
  public void countEvents(List<String> keys, LongAdder events) {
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
    created.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).join();
  }

  public StatusResponse status() {
    return call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
  }
}
