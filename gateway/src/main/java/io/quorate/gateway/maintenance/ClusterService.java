package io.quorate.gateway.maintenance;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.client.QuorateClient;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.gateway.call.ResponseHeaders;
import io.quorate.gateway.call.UnaryResponder;
import io.quorate.gateway.namespace.NamespaceSelector;
import io.quorate.model.HostPort;
import io.quorate.model.LostAddress;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.StoreStatus;
import io.quorate.proto.etcd.ClusterGrpc;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.etcd.MemberAddResponse;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.etcd.MemberPromoteRequest;
import io.quorate.proto.etcd.MemberPromoteResponse;
import io.quorate.proto.etcd.MemberRemoveRequest;
import io.quorate.proto.etcd.MemberRemoveResponse;
import io.quorate.proto.etcd.MemberUpdateRequest;
import io.quorate.proto.etcd.MemberUpdateResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * etcd's Cluster service. The members are the active stores, so clients can use this list as their endpoints. Stores
 * are added and removed only by Quorate's own commands. Owned by a gateway. Calls never block.
 */
public final class ClusterService extends ClusterGrpc.ClusterImplBase {
  private static final Status BY_STORES = Status.FAILED_PRECONDITION.withDescription(
      "quorate: members are stores; start a store with --pd to add one, use 'quorate store drain' to remove one");

  private final QuorateClient client;
  private final ResponseHeaders headers;
  private final String scheme;

  /**
   * Creates the service.
   *
   * @param scheme scheme of client URLs: {@code http} or {@code https}
   */
  public ClusterService(QuorateClient client, ResponseHeaders headers, String scheme) {
    this.client = client;
    this.headers = headers;
    this.scheme = scheme;
  }

  @Override
  public void memberList(
      MemberListRequest request, StreamObserver<MemberListResponse> responseObserver) {
    UnaryResponder.send(
        responseObserver,
        () -> members()
            .thenCombine(
                client.placement().oracle().current(),
                (members, now) -> MemberListResponse.newBuilder()
                    .setHeader(headers.at(now.revision()))
                    .addAllMembers(members)
                    .build()));
  }

  @Override
  public void memberAdd(
      MemberAddRequest request, StreamObserver<MemberAddResponse> responseObserver) {
    responseObserver.onError(BY_STORES.asRuntimeException());
  }

  @Override
  public void memberRemove(
      MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> responseObserver) {
    refuse(request.getID(), responseObserver);
  }

  @Override
  public void memberUpdate(
      MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> responseObserver) {
    refuse(request.getID(), responseObserver);
  }

  @Override
  public void memberPromote(
      MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> responseObserver) {
    refuse(request.getID(), responseObserver);
  }

  private void refuse(long id, StreamObserver<?> responseObserver) {
    var unused = members().whenComplete((members, failure) -> {
      if (failure != null) {
        responseObserver.onError(EtcdErrors.of(failure));
      } else if (members.stream().noneMatch(member -> member.getID() == id)) {
        responseObserver.onError(EtcdErrors.MEMBER_NOT_FOUND.asRuntimeException());
      } else {
        responseObserver.onError(BY_STORES.asRuntimeException());
      }
    });
  }

  private CompletableFuture<List<Member>> members() {
    // Clients such as Patroni follow this list, and must stay in their namespace.
    int port = NamespaceSelector.currentPort();
    return client
        .placement()
        .listStores()
        .thenApply(stores -> stores.stream()
            .map(StoreStatus::getStore)
            .map(Wire::store)
            .filter(store -> store.state() != StoreDescriptor.State.RETIRED)
            .filter(store -> !LostAddress.isLost(store.clientAddress()))
            .map(store -> member(store, port))
            .toList());
  }

  private Member member(StoreDescriptor store, int port) {
    String address = port == 0
        ? store.clientAddress()
        : HostPort.parse(store.clientAddress()).withPort(port).toString();
    return Member.newBuilder()
        .setID(store.id().value())
        .setName("store-" + store.id().value())
        .addPeerURLs(scheme + "://" + store.peerAddress())
        .addClientURLs(scheme + "://" + address)
        .build();
  }
}
