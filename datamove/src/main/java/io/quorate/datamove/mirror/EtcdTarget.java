package io.quorate.datamove.mirror;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.client.backup.BackupException;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.datamove.etcd.EtcdFailures;
import io.quorate.datamove.etcd.EtcdUnavailableException;
import io.quorate.model.Bytes;
import io.quorate.model.RequestLimits;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * An etcd cluster as target. Its lock is a key under a lease, which each write requires to exist.
 * Not thread-safe.
 */
public final class EtcdTarget implements MirrorTarget {
  private static final long LEASE_SECONDS = 20;
  private static final long RETRY_MILLIS = 500;

  /** More keys than mirrors can have. */
  private static final long OWN_KEYS_MAX = 1_000;

  private final EtcdClient etcd;
  private final TaskScheduler thread = new TaskScheduler("etcd-lease");
  private ByteString lock = ByteString.EMPTY;
  private volatile long lease;
  private long owned;

  /**
   * Creates a target.
   *
   * @param etcd not closed with the target
   */
  public EtcdTarget(EtcdClient etcd) {
    this.etcd = etcd;
    thread
        .task("keep-alive of the mirror's lease", this::keepAlive)
        .every(Duration.ofSeconds(LEASE_SECONDS / 4));
  }

  @Override
  public void acquire(String name) throws IOException, InterruptedException {
    release();
    lease = etcd.request(to -> EtcdClient.within(LeaseGrpc.newBlockingStub(to))
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build()))
        .getID();
    lock = OWN_KEYS.concat(Bytes.utf8(name + "/lock")).toByteString();
    TxnRequest take = TxnRequest.newBuilder()
        .addCompare(created(0))
        .addSuccess(RequestOp.newBuilder()
            .setRequestPut(PutRequest.newBuilder().setKey(lock).setLease(lease)))
        .addFailure(
            RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(lock)))
        .build();
    while (owned == 0) {
      TxnResponse taken = take(take);
      if (taken.getSucceeded()) {
        owned = taken.getHeader().getRevision();
      } else if (taken.getResponses(0).getResponseRange().getKvsCount() > 0
          && taken.getResponses(0).getResponseRange().getKvs(0).getLease() == lease) {
        // The response to an earlier attempt was lost.
        owned = taken.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
      } else {
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      }
    }
  }

  private TxnResponse take(TxnRequest request) throws IOException {
    try {
      return etcd.request(to -> EtcdClient.within(KVGrpc.newBlockingStub(to)).txn(request));
    } catch (BackupException e) {
      if (Status.fromThrowable(e).getCode() == Status.Code.NOT_FOUND) {
        throw new IOException("the lease expired while the mirror waited for its lock", e);
      }
      throw e;
    }
  }

  /** Revokes the lease with the lock. If that fails, the lease expires. */
  private void release() {
    LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
    lease = 0;
    owned = 0;
    if (revoke.getID() != 0) {
      try {
        etcd.sendOnce(to -> EtcdClient.within(LeaseGrpc.newBlockingStub(to)).leaseRevoke(revoke));
      } catch (EtcdUnavailableException | BackupException e) {
        // It is no longer kept alive.
      }
    }
  }

  @Override
  public long cluster() {
    return etcd.request(to -> EtcdClient.within(KVGrpc.newBlockingStub(to))
            .range(RangeRequest.newBuilder().setKey(OWN_KEYS.toByteString()).build()))
        .getHeader()
        .getClusterId();
  }

  @Override
  public boolean isAuthEnabled() {
    return etcd.isAuthEnabled();
  }

  private Compare created(long revision) {
    return Compare.newBuilder()
        .setKey(lock)
        .setTarget(Compare.CompareTarget.CREATE)
        .setResult(Compare.CompareResult.EQUAL)
        .setCreateRevision(revision)
        .build();
  }

  private void keepAlive() {
    StreamObserver<LeaseKeepAliveResponse> ignored = new StreamObserver<>() {
      @Override
      public void onNext(LeaseKeepAliveResponse response) {}

      @Override
      public void onError(Throwable failure) {
        // The next attempt follows soon. Writes fail if the lease expires.
      }

      @Override
      public void onCompleted() {}
    };
    long id = lease;
    if (id == 0) {
      return;
    }
    try {
      var stream = LeaseGrpc.newStub(etcd.authenticated())
          .withDeadlineAfter(LEASE_SECONDS / 4, TimeUnit.SECONDS)
          .leaseKeepAlive(ignored);
      stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
      stream.onCompleted();
    } catch (StatusRuntimeException e) {
      // The login failed. An exception would end all later attempts.
    }
  }

  @Override
  public Optional<Bytes> get(Bytes key) {
    return etcd
        .request(to -> EtcdClient.within(KVGrpc.newBlockingStub(to))
            .range(RangeRequest.newBuilder().setKey(key.toByteString()).build()))
        .getKvsList()
        .stream()
        .map(kv -> Bytes.of(kv.getValue()))
        .findFirst();
  }

  @Override
  public boolean hasKeys(Bytes prefix) {
    ByteString all = ByteString.copyFrom(new byte[1]);
    RangeRequest some = RangeRequest.newBuilder()
        .setKey(prefix.isEmpty() ? all : prefix.toByteString())
        .setRangeEnd(prefix.isEmpty() ? all : prefix.prefixEnd().toByteString())
        .setKeysOnly(true)
        .setLimit(OWN_KEYS_MAX)
        .build();
    return etcd
        .request(to -> EtcdClient.within(KVGrpc.newBlockingStub(to)).range(some))
        .getKvsList()
        .stream()
        .anyMatch(kv -> !Bytes.of(kv.getKey()).startsWith(OWN_KEYS));
  }

  @Override
  public void write(Map<Bytes, Optional<Value>> keys) throws IOException {
    for (List<Map.Entry<Bytes, Optional<Value>>> chunk : Chunks.of(keys, RequestLimits.DEFAULT)) {
      try {
        requireLock(commit(chunk));
      } catch (BackupException e) {
        Map.Entry<Bytes, Optional<Value>> first = chunk.get(0);
        if (!EtcdFailures.isTooLarge(e) || chunk.size() > 1 || first.getValue().isEmpty()) {
          throw e;
        }
        putAlone(first.getKey(), write(first.getKey(), first.getValue()).getRequestPut());
      }
    }
  }

  private boolean commit(List<Map.Entry<Bytes, Optional<Value>>> chunk) {
    TxnRequest.Builder writes = TxnRequest.newBuilder().addCompare(created(owned));
    chunk.forEach(each -> writes.addSuccess(write(each.getKey(), each.getValue())));
    return etcd.sendOnce(to -> EtcdClient.within(KVGrpc.newBlockingStub(to)).txn(writes.build()))
        .getSucceeded();
  }

  private void putAlone(Bytes key, PutRequest put) throws IOException {
    requireLock(commit(List.of()));
    try {
      etcd.sendOnce(to -> EtcdClient.within(KVGrpc.newBlockingStub(to)).put(put));
    } catch (BackupException e) {
      throw EtcdFailures.isTooLarge(e)
          ? new BackupException(
              "key " + key
                  + " and its value exceed the request limit of etcd: raise its --max-request-bytes",
              e)
          : e;
    }
    if (!commit(List.of())) {
      throw Chunks.unfenced(key);
    }
  }

  private static void requireLock(boolean held) throws IOException {
    if (!held) {
      throw new IOException("the mirror lost its lock in the target");
    }
  }

  private static RequestOp write(Bytes key, Optional<Value> written) {
    Optional<Bytes> value = written.map(Value::bytes);
    RequestOp.Builder write = RequestOp.newBuilder();
    return value.isPresent()
        ? write
            .setRequestPut(PutRequest.newBuilder()
                .setKey(key.toByteString())
                .setValue(value.get().toByteString()))
            .build()
        : write
            .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key.toByteString()))
            .build();
  }

  @Override
  public void close() {
    thread.interrupt(Duration.ZERO);
    release();
  }
}
