package io.quorate.datamove.mirror;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.backup.BackupException;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.datamove.etcd.EtcdFailures;
import io.quorate.datamove.etcd.EtcdMessages;
import io.quorate.datamove.etcd.EtcdUnavailableException;
import io.quorate.datamove.etcd.EtcdWatch;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestLimits;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The requests of a mirror to an etcd cluster. Its lock is a key under a lease, which each write
 * requires to exist. Not thread-safe.
 */
final class EtcdRequests implements TargetCluster {
  private static final long LEASE_SECONDS = 20;
  private static final long RETRY_MILLIS = 500;

  private static final Duration WATCH_TIMEOUT = Duration.ofSeconds(20);

  private final EtcdClient etcd;
  private final TaskScheduler thread = new TaskScheduler("etcd-lease");

  private volatile long lease;

  /**
   * Creates a target.
   *
   * @param etcd not closed with the target
   */
  EtcdRequests(EtcdClient etcd) {
    this.etcd = etcd;
    thread
        .task("keep-alive of the mirror's lease", this::keepAlive)
        .every(Duration.ofSeconds(LEASE_SECONDS / 4));
  }

  @Override
  public Compare lock(Bytes key) throws IOException, InterruptedException {
    release();
    lease = grant(LEASE_SECONDS);
    ByteString lock = key.toByteString();
    long owned = 0;
    TxnRequest take = TxnRequest.newBuilder()
        .addCompare(toEtcd(Compare.createRevision(key, Compare.Relation.EQUAL, 0)))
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
    return Compare.createRevision(key, Compare.Relation.EQUAL, owned);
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
    long id = lease;
    lease = 0;
    if (id != 0) {
      try {
        revoke(id);
      } catch (EtcdUnavailableException | BackupException e) {
        // It is no longer kept alive.
      }
    }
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
  public void putAndUnlock(Bytes key, Bytes value, Bytes lock) {
    commit(List.of(), List.of(TargetWrite.put(key, value), TargetWrite.delete(lock)))
        .join();
  }

  @Override
  public RequestLimits limits() {
    return RequestLimits.DEFAULT;
  }

  @Override
  public boolean hasKeyTtl() {
    return false;
  }

  long cluster() {
    return range(RangeRequest.newBuilder().setKey(MirrorTarget.OWN_KEYS.toByteString()))
        .getHeader()
        .getClusterId();
  }

  @Override
  public RangeResult range(KeyRange range, RangeOptions options) {
    try {
      RangeResponse found = range(RangeRequest.newBuilder()
          .setKey(EtcdClient.border(range.start()))
          .setRangeEnd(EtcdClient.border(range.end()))
          .setLimit(options.limit())
          .setRevision(options.revision())
          .setKeysOnly(options.keysOnly()));
      return new RangeResult(
          found.getHeader().getRevision(),
          found.getKvsList().stream().map(EtcdMessages::keyValue).toList(),
          found.getMore(),
          found.getCount());
    } catch (BackupException e) {
      throw Status.fromThrowable(e).getCode() == Status.Code.OUT_OF_RANGE
          ? new CompactedException(e)
          : e;
    }
  }

  private RangeResponse range(RangeRequest.Builder request) {
    return etcd.request(to -> EtcdClient.within(KVGrpc.newBlockingStub(to)).range(request.build()));
  }

  @Override
  public CompletableFuture<OptionalLong> commit(
      List<Compare> conditions, List<TargetWrite> writes) {
    TxnRequest request = TxnRequest.newBuilder()
        .addAllCompare(conditions.stream().map(EtcdRequests::toEtcd).toList())
        .addAllSuccess(writes.stream().map(EtcdRequests::toEtcd).toList())
        .build();
    return CompletableFuture.supplyAsync(
        () -> {
          TxnResponse response =
              etcd.sendOnce(to -> EtcdClient.within(KVGrpc.newBlockingStub(to)).txn(request));
          return response.getSucceeded()
              ? OptionalLong.of(response.getHeader().getRevision())
              : OptionalLong.empty();
        },
        Runnable::run);
  }

  private static io.quorate.proto.etcd.Compare toEtcd(Compare condition) {
    var compare = io.quorate.proto.etcd.Compare.newBuilder()
        .setKey(condition.range().start().toByteString())
        .setResult(io.quorate.proto.etcd.Compare.CompareResult.valueOf(
            condition.relation().name()));
    return (switch (condition.target()) {
          case CREATE_REVISION ->
            compare
                .setTarget(io.quorate.proto.etcd.Compare.CompareTarget.CREATE)
                .setCreateRevision(condition.number());
          case MOD_REVISION ->
            compare
                .setTarget(io.quorate.proto.etcd.Compare.CompareTarget.MOD)
                .setModRevision(condition.number());
          case LEASE ->
            compare
                .setTarget(io.quorate.proto.etcd.Compare.CompareTarget.LEASE)
                .setLease(condition.number());
          default ->
            throw new IllegalArgumentException("a mirror does not compare " + condition.target());
        })
        .build();
  }

  private static RequestOp toEtcd(TargetWrite write) {
    ByteString key = write.key().toByteString();
    return write
        .value()
        .map(value -> RequestOp.newBuilder()
            .setRequestPut(PutRequest.newBuilder()
                .setKey(key)
                .setValue(value.toByteString())
                .setLease(write.options().lease())
                .setIgnoreValue(write.options().ignoreValue())))
        .orElseGet(() -> RequestOp.newBuilder()
            .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)))
        .build();
  }

  @Override
  public long writeAlone(TargetWrite write) {
    RequestOp request = toEtcd(write);
    try {
      return etcd.sendOnce(to -> request.hasRequestPut()
              ? EtcdClient.within(KVGrpc.newBlockingStub(to))
                  .put(request.getRequestPut())
                  .getHeader()
              : EtcdClient.within(KVGrpc.newBlockingStub(to))
                  .deleteRange(request.getRequestDeleteRange())
                  .getHeader())
          .getRevision();
    } catch (BackupException e) {
      throw isTooLarge(e)
          ? new BackupException(
              "key " + write.key()
                  + " and its value exceed the request limit of etcd: raise its --max-request-bytes",
              e)
          : e;
    }
  }

  @Override
  public boolean isTooLarge(Throwable failure) {
    return EtcdFailures.isTooLarge(failure);
  }

  @Override
  public Changes watch(KeyRange range, long after) {
    EtcdWatch watch = new EtcdWatch(etcd, range, after, WATCH_TIMEOUT);
    return new Changes() {
      @Override
      public OptionalLong poll(Duration wait, Consumer<KeyValue> receiver)
          throws InterruptedException {
        try {
          Optional<EtcdWatch.Changes> next = watch.poll(wait);
          next.ifPresent(all -> all.changes().forEach(change -> receiver.accept(change.kv())));
          return next.stream().mapToLong(EtcdWatch.Changes::revision).findFirst();
        } catch (EtcdWatch.CompactedException e) {
          throw new CompactedException(e);
        }
      }

      @Override
      public boolean requestProgress() {
        // Older releases of etcd report progress before the changes that precede it.
        return false;
      }

      @Override
      public void close() {
        watch.close();
      }
    };
  }

  @Override
  public long grant(long seconds) {
    return etcd.request(to -> EtcdClient.within(LeaseGrpc.newBlockingStub(to))
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(seconds).build()))
        .getID();
  }

  @Override
  public boolean hasLease(long id) {
    return etcd.request(to -> EtcdClient.within(LeaseGrpc.newBlockingStub(to))
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).build()))
            .getGrantedTTL()
        > 0;
  }

  @Override
  public void revoke(long id) {
    etcd.sendOnce(to -> EtcdClient.within(LeaseGrpc.newBlockingStub(to))
        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build()));
  }

  void close() {
    thread.interrupt(Duration.ZERO);
    release();
  }
}
