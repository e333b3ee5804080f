package io.quorate.gateway.maintenance;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.AuthError;
import io.quorate.client.QuorateClient;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.gateway.call.ResponseHeaders;
import io.quorate.gateway.call.UnaryResponder;
import io.quorate.gateway.namespace.NamespaceSelector;
import io.quorate.model.ServerMembers;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.ChangeServerRequest;
import io.quorate.proto.ChangeServerResponse.Refusal;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerMember.Role;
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
import io.quorate.proto.etcd.ResponseHeader;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * etcd's Cluster service. The members are the servers and the separate stores, so clients can use
 * this list as their endpoints. Only servers can be changed, and only in the namespace
 * {@code default}. Owned by a gateway. Calls never block.
 */
public final class ClusterService extends ClusterGrpc.ClusterImplBase {
  private static final SecureRandom IDS = new SecureRandom();

  private final QuorateClient client;
  private final ResponseHeaders headers;
  private final String scheme;
  private final int namespace;
  private final MemberChanges changes;
  private final LastKnownCluster lastKnown;

  /**
   * Creates the service.
   *
   * @param scheme scheme of the URLs that PD has not recorded: {@code http} or {@code https}
   */
  public ClusterService(
      QuorateClient client,
      ResponseHeaders headers,
      String scheme,
      int namespace,
      LastKnownCluster lastKnown) {
    this.lastKnown = lastKnown;
    this.namespace = namespace;
    this.changes = new MemberChanges(client.placement());
    this.client = client;
    this.headers = headers;
    this.scheme = scheme;
  }

  @Override
  public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> out) {
    // Clients such as Patroni follow this list, and must stay in their namespace.
    int port = NamespaceSelector.currentPort();
    UnaryResponder.send(
        out,
        () -> request.getLinearizable()
            ? list(port)
            : lastKnown.orLocal(
                list(port),
                known -> Optional.of(known.members())
                    .filter(members -> !members.isEmpty())
                    .map(members -> list(headers.atNewestKnown(), members, port))));
  }

  @Override
  public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> out) {
    ServerMember wanted = ServerMember.newBuilder()
        // Above the ids of stores, which other members have.
        .setMemberId(IDS.nextLong(1L << 48, Long.MAX_VALUE))
        .addAllPeerUrls(request.getPeerURLsList())
        .setRole(request.getIsLearner() ? Role.LEARNER : Role.VOTER)
        .build();
    change(
        ChangeServerRequest.newBuilder().setAdd(wanted),
        out,
        list -> MemberAddResponse.newBuilder()
            .setHeader(list.getHeader())
            .setMember(member(wanted, 0))
            .addAllMembers(list.getMembersList())
            .build());
  }

  /**
   * Responds when no Raft group counts on the server any more: its machine may be switched off at
   * once.
   */
  @Override
  public void memberRemove(MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> out) {
    change(
        ChangeServerRequest.newBuilder().setRemove(request.getID()),
        out,
        list -> MemberRemoveResponse.newBuilder()
            .setHeader(list.getHeader())
            .addAllMembers(list.getMembersList())
            .build());
  }

  @Override
  public void memberUpdate(MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> out) {
    change(
        ChangeServerRequest.newBuilder()
            .setUpdate(ServerMember.newBuilder()
                .setMemberId(request.getID())
                .addAllPeerUrls(request.getPeerURLsList())),
        out,
        list -> MemberUpdateResponse.newBuilder()
            .setHeader(list.getHeader())
            .addAllMembers(list.getMembersList())
            .build());
  }

  @Override
  public void memberPromote(
      MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> out) {
    change(
        ChangeServerRequest.newBuilder().setPromote(request.getID()),
        out,
        list -> MemberPromoteResponse.newBuilder()
            .setHeader(list.getHeader())
            .addAllMembers(list.getMembersList())
            .build());
  }

  private <T> void change(
      ChangeServerRequest.Builder change,
      StreamObserver<T> out,
      Function<MemberListResponse, T> response) {
    Context call = Context.current();
    UnaryResponder.send(
        out,
        () -> members()
            .thenCompose(members -> changes.complete(change, call, check(change, members)))
            .thenCompose(changed -> list(0))
            .thenApply(response));
  }

  /**
   * Checks what a repeated request could not tell from its own success.
   *
   * @return the refusal that means success from now on
   */
  private Refusal check(ChangeServerRequest.Builder change, List<ServerMember> members) {
    if (namespace != NamespaceKeys.DEFAULT) {
      throw AuthError.PERMISSION_DENIED.status().asRuntimeException();
    } else if (change.hasAdd()) {
      return Refusal.NONE;
    }
    long id = change.hasUpdate()
        ? change.getUpdate().getMemberId()
        : change.hasRemove() ? change.getRemove() : change.getPromote();
    ServerMember target = members.stream()
        .filter(member -> member.getMemberId() == id)
        .findFirst()
        .orElseThrow(EtcdErrors.MEMBER_NOT_FOUND::asRuntimeException);
    if (change.hasRemove()) {
      return Refusal.NOT_FOUND;
    }
    return change.hasPromote() && target.getRole() == Role.LEARNER
        ? Refusal.NOT_LEARNER
        : Refusal.NONE;
  }

  private CompletableFuture<List<ServerMember>> members() {
    return client.placement().stores().thenApply(cluster -> ServerMembers.of(cluster, scheme));
  }

  private CompletableFuture<MemberListResponse> list(int port) {
    return members()
        .thenCombine(
            client.placement().oracle().current(),
            (members, now) -> list(headers.at(now.revision()), members, port));
  }

  private static MemberListResponse list(
      ResponseHeader header, List<ServerMember> members, int port) {
    return MemberListResponse.newBuilder()
        .setHeader(header)
        .addAllMembers(members.stream().map(server -> member(server, port)).toList())
        .build();
  }

  /** @param port of the caller's namespace; 0: the client port */
  private static Member member(ServerMember server, int port) {
    return Member.newBuilder()
        .setID(server.getMemberId())
        .setName(server.getName())
        .addAllPeerURLs(server.getPeerUrlsList())
        .addAllClientURLs(server.getClientUrlsList().stream()
            .map(url -> port == 0 ? url : url.substring(0, url.lastIndexOf(':') + 1) + port)
            .toList())
        .setIsLearner(server.getRole() == Role.LEARNER)
        .build();
  }
}
