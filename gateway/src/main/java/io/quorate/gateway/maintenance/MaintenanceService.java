package io.quorate.gateway.maintenance;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.OracleState;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.gateway.call.ResponseHeaders;
import io.quorate.gateway.call.StreamMemory;
import io.quorate.gateway.call.UnaryResponder;
import io.quorate.memory.RequestMemory;
import io.quorate.model.Bytes;
import io.quorate.namespace.NamespaceTable;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.NamespaceStatus;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmResponse;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.DefragmentResponse;
import io.quorate.proto.etcd.DowngradeInfo;
import io.quorate.proto.etcd.DowngradeRequest;
import io.quorate.proto.etcd.DowngradeResponse;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.HashKVResponse;
import io.quorate.proto.etcd.HashRequest;
import io.quorate.proto.etcd.HashResponse;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.MoveLeaderRequest;
import io.quorate.proto.etcd.MoveLeaderResponse;
import io.quorate.proto.etcd.SnapshotRequest;
import io.quorate.proto.etcd.SnapshotResponse;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * etcd's Maintenance service, as far as it applies to many Raft groups. Values of etcd's single group are those of the
 * region with the smallest keys. Owned by a gateway. Calls never block.
 */
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
  /** Version of etcd whose behaviour this service follows. Clients choose their requests by it. */
  public static final String VERSION = "3.5.24";

  /** Version of etcd's API that all members support. */
  public static final String CLUSTER_VERSION = "3.5.0";

  /** Maximum number of concurrent calls that read all keys. Further ones are refused. */
  private static final int SCANS_MAX = 2;

  private final QuorateClient client;
  private final ResponseHeaders headers;
  private final RequestMemory memory;
  private final Semaphore scans = new Semaphore(SCANS_MAX);

  public MaintenanceService(QuorateClient client, ResponseHeaders headers, RequestMemory memory) {
    this.memory = memory;
    this.client = client;
    this.headers = headers;
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> responseObserver) {
    UnaryResponder.send(responseObserver, () -> {
      CompletableFuture<Optional<Located>> first = client
          .placement()
          .lookup(Bytes.EMPTY)
          .thenApply(listing -> listing.regions().stream().findFirst());
      return client
          .placement()
          .stores()
          .thenCombine(first, Seen::new)
          .thenCombine(client.placement().oracle().current(), this::status);
    });
  }

  /** Input of a status response. */
  private record Seen(ListStoresResponse stores, Optional<Located> first) {}

  private StatusResponse status(Seen seen, OracleState now) {
    StatusResponse.Builder status = StatusResponse.newBuilder()
        .setHeader(headers.at(now.revision()))
        .setVersion(VERSION)
        // Many logs have no common index. The revision is used instead, since it grows with every
        // write.
        .setRaftIndex(now.revision())
        .setRaftAppliedIndex(now.revision())
        .setStorageVersion(CLUSTER_VERSION)
        .setDowngradeInfo(DowngradeInfo.getDefaultInstance());
    Alarms.of(seen.stores()).forEach(alarm -> status.addErrors(Alarms.text(alarm)));
    if (seen.stores().hasNamespace()) {
      NamespaceStatus own = seen.stores().getNamespace();
      status
          .setDbSize(Math.max(1, own.getLiveBytes()))
          .setDbSizeInUse(own.getLiveBytes())
          .setDbSizeQuota(NamespaceTable.quota(own.getInfo()));
    } else {
      sizes(seen.stores().getStoresList(), status);
    }
    seen.first().ifPresent(region -> {
      region.leader().ifPresent(leader -> status.setLeader(leader.store().value()));
      status.setRaftTerm(Math.max(1, region.term()));
    });
    return status.build();
  }

  /** Sets the sizes of this store, or of all stores if this process has no data. */
  private void sizes(List<StoreStatus> stores, StatusResponse.Builder status) {
    boolean stored = stores.stream().anyMatch(this::isSelf);
    List<StoreStats> requested = stores.stream()
        .filter(store -> !stored || isSelf(store))
        .map(StoreStatus::getStats)
        .toList();
    long used = requested.stream().mapToLong(StoreStats::getUsedBytes).sum();
    status
        // etcdctl divides by this value. It is 0 before the first heartbeat.
        .setDbSize(Math.max(1, used))
        .setDbSizeInUse(requested.stream().mapToLong(StoreStats::getLiveBytes).sum())
        // There is no quota except the free disk space.
        .setDbSizeQuota(
            used + requested.stream().mapToLong(StoreStats::getAvailableBytes).sum());
  }

  private boolean isSelf(StoreStatus store) {
    return store.getStore().getStoreId() == headers.member();
  }

  @Override
  public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> responseObserver) {
    UnaryResponder.send(
        responseObserver,
        () -> client
            .placement()
            .stores()
            .thenCombine(
                client.placement().oracle().current(),
                (stores, now) -> AlarmResponse.newBuilder()
                    .setHeader(headers.at(now.revision()))
                    .addAllAlarms(Alarms.affectedAlarms(request, Alarms.of(stores)))
                    .build()));
  }

  /** Does nothing, since RocksDB frees space itself. */
  @Override
  public void defragment(
      DefragmentRequest request, StreamObserver<DefragmentResponse> responseObserver) {
    responseObserver.onNext(DefragmentResponse.getDefaultInstance());
    responseObserver.onCompleted();
  }

  @Override
  public void hash(HashRequest request, StreamObserver<HashResponse> responseObserver) {
    BooleanSupplier gone = Context.current()::isCancelled;
    UnaryResponder.send(
        responseObserver,
        () -> client
            .placement()
            .oracle()
            .current()
            .thenCompose(now -> scan(now.revision(), gone)
                .thenApply(hash -> HashResponse.newBuilder()
                    .setHeader(headers.at(now.revision()))
                    .setHash(hash)
                    .build())));
  }

  @Override
  public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> responseObserver) {
    BooleanSupplier gone = Context.current()::isCancelled;
    UnaryResponder.send(
        responseObserver,
        () -> client.placement().oracle().current().thenCompose(now -> {
          long revision = request.getRevision() == 0 ? now.revision() : request.getRevision();
          if (revision > now.revision()) {
            throw EtcdErrors.FUTURE_REVISION.asRuntimeException();
          }
          if (revision < now.compacted()) {
            throw EtcdErrors.COMPACTED.asRuntimeException();
          }
          return scan(revision, gone)
              .thenApply(hash -> HashKVResponse.newBuilder()
                  .setHeader(headers.at(now.revision()))
                  .setHash(hash)
                  .setCompactRevision(now.compacted())
                  .setHashRevision(revision)
                  .build());
        }));
  }

  private CompletableFuture<Integer> scan(long revision, BooleanSupplier gone) {
    if (!scans.tryAcquire()) {
      throw EtcdErrors.TOO_MANY_REQUESTS.asRuntimeException();
    }
    return new KeyHash(client, revision, gone)
        .compute()
        .whenComplete((hash, failure) -> scans.release());
  }

  @Override
  public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> responseObserver) {
    if (!scans.tryAcquire()) {
      responseObserver.onError(EtcdErrors.TOO_MANY_REQUESTS.asRuntimeException());
      return;
    }
    StreamMemory pages = new StreamMemory(memory);
    new SnapshotStream(
            client, (ServerCallStreamObserver<SnapshotResponse>) responseObserver, pages, () -> {
              pages.end();
              scans.release();
            })
        .begin();
  }

  /** Refuses the request. Each region has its own leader, and PD balances them. */
  @Override
  public void moveLeader(
      MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> responseObserver) {
    responseObserver.onError(EtcdErrors.NOT_LEADER.asRuntimeException());
  }

  @Override
  public void downgrade(
      DowngradeRequest request, StreamObserver<DowngradeResponse> responseObserver) {
    responseObserver.onError(DowngradeRules.refusal(request).asRuntimeException());
  }
}
