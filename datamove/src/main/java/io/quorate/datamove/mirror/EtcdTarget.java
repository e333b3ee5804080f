package io.quorate.datamove.mirror;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.quorate.client.backup.BackupException;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.model.Bytes;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** An etcd cluster as target. Its lock is a key under a lease, which each write requires to exist. Not thread-safe. */
public final class EtcdTarget implements MirrorTarget {
  private static final long LEASE_SECONDS = 20;
  private static final long RETRY_MILLIS = 500;

  /** More keys than mirrors can have. */
  private static final long OWN_KEYS_MAX = 1_000;

  private final EtcdClient etcd;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("etcd-lease"));
  private ByteString lock = ByteString.EMPTY;
  private long lease;
  private long owned;

  /**
   * Creates a target.
   *
   * @param etcd not closed with the target
   */
  public EtcdTarget(EtcdClient etcd) {
    this.etcd = etcd;
  }

  @Override
  public void acquire(String name) throws InterruptedException {
    lease = etcd.ask(to -> EtcdClient.within(LeaseGrpc.newBlockingStub(to))
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build()))
        .getID();
    var unused = thread.scheduleWithFixedDelay(
        this::keepAlive, LEASE_SECONDS / 4, LEASE_SECONDS / 4, TimeUnit.SECONDS);
    lock = OWN_KEYS.concat(Bytes.utf8(name + "/lock")).toByteString();
    TxnRequest take = TxnRequest.newBuilder()
        .addCompare(created(0))
        .addSuccess(RequestOp.newBuilder()
            .setRequestPut(PutRequest.newBuilder().setKey(lock).setLease(lease)))
        .addFailure(
            RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(lock)))
        .build();
    while (owned == 0) {
      var taken = etcd.ask(to -> EtcdClient.within(KVGrpc.newBlockingStub(to)).txn(take));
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
    var stream = LeaseGrpc.newStub(etcd.authenticated())
        .withDeadlineAfter(LEASE_SECONDS / 4, TimeUnit.SECONDS)
        .leaseKeepAlive(ignored);
    stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    stream.onCompleted();
  }

  @Override
  public Optional<Bytes> get(Bytes key) {
    return etcd
        .ask(to -> EtcdClient.within(KVGrpc.newBlockingStub(to))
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
        .ask(to -> EtcdClient.within(KVGrpc.newBlockingStub(to)).range(some))
        .getKvsList()
        .stream()
        .anyMatch(kv -> !Bytes.of(kv.getKey()).startsWith(OWN_KEYS));
  }

  @Override
  public void write(Map<Bytes, Optional<Bytes>> keys) {
    for (List<Map.Entry<Bytes, Optional<Bytes>>> chunk : Chunks.of(keys)) {
      TxnRequest.Builder writes = TxnRequest.newBuilder().addCompare(created(owned));
      chunk.forEach(each -> writes.addSuccess(write(each.getKey(), each.getValue())));
      TxnRequest request = writes.build();
      if (!etcd.ask(to -> EtcdClient.within(KVGrpc.newBlockingStub(to)).txn(request))
          .getSucceeded()) {
        throw new BackupException("the mirror lost its lock in the target: start it again");
      }
    }
  }

  private static RequestOp write(Bytes key, Optional<Bytes> value) {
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
    thread.shutdownNow();
    if (lease != 0) {
      etcd.ask(to -> EtcdClient.within(LeaseGrpc.newBlockingStub(to))
          .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()));
    }
  }
}
