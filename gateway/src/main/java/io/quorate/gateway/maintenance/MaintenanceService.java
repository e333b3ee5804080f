package io.quorate.gateway.maintenance;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.AuthError;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.OracleState;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.gateway.call.ResponseHeaders;
import io.quorate.gateway.call.StreamMemory;
import io.quorate.gateway.call.UnaryResponder;
import io.quorate.memory.RequestMemory;
import io.quorate.model.Bytes;
import io.quorate.model.ServerMembers;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceSizes;
import io.quorate.namespace.Selection;
import io.quorate.proto.ChangeServerRequest;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.NamespaceStatus;
import io.quorate.proto.ServerMember;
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
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.SnapshotRequest;
import io.quorate.proto.etcd.SnapshotResponse;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * etcd's Maintenance service, as far as it applies to many Raft groups. Values of etcd's single
 * group are those of the region with the smallest keys, but the leader of a cluster of servers is
 * the one whose PD leads. Owned by a gateway. Calls never block.
 */
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
  /** Version of etcd whose behaviour this service follows. Clients choose their requests by it. */
  public static final String VERSION = "3.5.30";

  /** Version of etcd's API that all members support. */
  public static final String CLUSTER_VERSION = "3.5.0";

  /** Maximum number of concurrent calls that read all keys. Further ones are refused. */
  private static final int SCANS_MAX = 2;

  private final QuorateClient client;
  private final ResponseHeaders headers;
  private final RequestMemory memory;
  private final LastKnownCluster lastKnown;
  private final Supplier<CompletableFuture<Void>> defragment;
  private final Semaphore scans = new Semaphore(SCANS_MAX);

  /** @param defragment frees the space of removed versions in this process's store */
  public MaintenanceService(
      QuorateClient client,
      ResponseHeaders headers,
      RequestMemory memory,
      LastKnownCluster lastKnown,
      Supplier<CompletableFuture<Void>> defragment) {
    this.defragment = defragment;
    this.lastKnown = lastKnown;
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
      return lastKnown.orLocal(
          client
              .placement()
              .stores()
              .thenCombine(first, Seen::new)
              .thenCombine(client.placement().oracle().current(), this::status),
          known -> Optional.of(statusWithoutLeader(known)));
    });
  }

  /** As in etcd, the leader is 0, and the errors say why. */
  private StatusResponse statusWithoutLeader(LastKnownCluster.State known) {
    ResponseHeader header = headers.atNewestKnown();
    return StatusResponse.newBuilder()
        .setHeader(header)
        .setVersion(VERSION)
        .setStorageVersion(CLUSTER_VERSION)
        .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
        .setRaftTerm(header.getRaftTerm())
        .setRaftIndex(header.getRevision())
        .setRaftAppliedIndex(header.getRevision())
        .setDbSize(Math.max(1, known.fileBytes()))
        .setDbSizeInUse(known.liveBytes())
        .setIsLearner(isLearner(known.members()))
        .addErrors("etcdserver: no leader")
        .build();
  }

  private boolean isLearner(List<ServerMember> members) {
    return members.stream()
        .anyMatch(member -> member.getMemberId() == headers.member()
            && member.getRole() == ServerMember.Role.LEARNER);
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
          .setDbSize(Math.max(1, NamespaceSizes.stored(own)))
          .setDbSizeInUse(own.getLiveBytes())
          .setDbSizeQuota(NamespaceSizes.storedLimit(own).orElse(0));
    } else {
      sizes(seen.stores(), status);
    }
    seen.first().ifPresent(region -> {
      region
          .leader()
          .ifPresent(leader ->
              status.setLeader(ServerMembers.idOf(seen.stores(), leader.store().value())));
      status.setRaftTerm(Math.max(1, region.term()));
    });
    placementLeader(seen.stores()).ifPresent(status::setLeader);
    return status.setIsLearner(isLearner(ServerMembers.of(seen.stores()))).build();
  }

  /**
   * Returns the member whose PD leads; empty if that is a separate process, or in another namespace
   * than {@code default}.
   */
  private static Optional<Long> placementLeader(ListStoresResponse cluster) {
    return cluster.getPlacementMembersList().stream()
        .filter(pd -> pd.getRole() == MemberStatus.Role.LEADER)
        .flatMap(pd -> ServerMembers.of(cluster).stream()
            .filter(member -> member.getPlacementId() == pd.getMemberId()))
        .map(ServerMember::getMemberId)
        .findFirst();
  }

  /** Sets the sizes of this store, or of all stores if this process has no data. */
  private void sizes(ListStoresResponse cluster, StatusResponse.Builder status) {
    Optional<Long> own = ServerMembers.of(cluster).stream()
        .filter(member -> member.getMemberId() == headers.member())
        .map(ServerMember::getStoreId)
        .findFirst();
    List<StoreStats> requested = cluster.getStoresList().stream()
        .filter(store -> own.isEmpty() || own.get() == store.getStore().getStoreId())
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

  /** Responds when the files are rewritten. That continues if the caller stops waiting. */
  @Override
  public void defragment(
      DefragmentRequest request, StreamObserver<DefragmentResponse> responseObserver) {
    UnaryResponder.send(
        responseObserver,
        () -> defragment.get().thenApply(done -> DefragmentResponse.getDefaultInstance()));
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

  /**
   * Moves the leadership of PD between servers. Each region has its own leader, and PD balances
   * them.
   */
  @Override
  public void moveLeader(
      MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> responseObserver) {
    if (Selection.current().namespace() != NamespaceKeys.DEFAULT) {
      // All namespaces wait while PD changes its leader.
      responseObserver.onError(AuthError.PERMISSION_DENIED.status().asRuntimeException());
      return;
    }
    Context call = Context.current();
    UnaryResponder.send(
        responseObserver,
        () -> client.placement().stores().thenCompose(cluster -> {
          if (!placementLeader(cluster).equals(Optional.of(headers.member()))) {
            throw EtcdErrors.NOT_LEADER.asRuntimeException();
          }
          return new MemberChanges(client.placement())
              .complete(
                  ChangeServerRequest.newBuilder().setMoveLeader(request.getTargetID()),
                  call,
                  ChangeServerResponse.Refusal.NONE)
              .thenApply(leader -> MoveLeaderResponse.getDefaultInstance());
        }));
  }

  @Override
  public void downgrade(
      DowngradeRequest request, StreamObserver<DowngradeResponse> responseObserver) {
    responseObserver.onError(DowngradeRules.refusal(request).asRuntimeException());
  }
}
