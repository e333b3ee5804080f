package io.quorate.placement.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.quorate.auth.Principal;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.AdministerResponse;
import io.quorate.proto.AuthPlacementGrpc;
import io.quorate.proto.ChangeServerRequest;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.ChangeStoreRequest;
import io.quorate.proto.ChangeStoreResponse;
import io.quorate.proto.Envelope;
import io.quorate.proto.PlacementAdminGrpc;
import io.quorate.proto.PlacementError;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.ServerAdminGrpc;
import io.quorate.proto.ServerMember;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserListRequest;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AuditTextTest {
  private static final MethodDescriptor<?, ?> ADMINISTER = AuthPlacementGrpc.getAdministerMethod();
  private static final AdministerRequest USER_ADD = AdministerRequest.newBuilder()
      .setEnvelope(Envelope.newBuilder().setClusterId(7))
      .setAsUser("root")
      .setUserAdd(AuthUserAddRequest.newBuilder()
          .setName("web")
          .setPassword("guessme")
          .setHashedPassword("guessme"))
      .build();

  private static Optional<String> text(
      MethodDescriptor<?, ?> method, Principal principal, Message request, Message response) {
    return AuditText.of(method.getFullMethodName(), principal, "10.0.0.5:4000", request, response);
  }

  @Test
  void changeIsLoggedWithUserAndResultButNoPasswords() {
    assertThat(
            text(ADMINISTER, Principal.SYSTEM, USER_ADD, AdministerResponse.getDefaultInstance()))
        .contains("user=root from=10.0.0.5:4000 operation=Administer result=OK"
            + " request={user_add { name: \"web\" }}");
    assertThat(text(
            ADMINISTER,
            Principal.user("eve", 1),
            USER_ADD,
            AdministerResponse.newBuilder().setRefusal("permission denied").build()))
        .hasValueSatisfying(line -> assertThat(line).startsWith("user=eve ").contains("REFUSED"));
  }

  @Test
  void changeOfAMemberIsLoggedOnceWithTheUserOfEtcdsApi() {
    MethodDescriptor<?, ?> method = ServerAdminGrpc.getChangeServerMethod();
    ChangeServerRequest.Builder remove =
        ChangeServerRequest.newBuilder().setAsUser("root").setRemove(7);
    ChangeServerResponse accepted = ChangeServerResponse.getDefaultInstance();

    assertThat(AuditText.mayChange(method.getFullMethodName())).isTrue();
    assertThat(text(method, Principal.SYSTEM, remove.build(), accepted))
        .contains(
            "user=root from=10.0.0.5:4000 operation=ChangeServer result=OK request={remove: 7}");
    assertThat(text(method, Principal.user("admin", 1), remove.setRepeated(true).build(), accepted))
        .as("only a process of the cluster is believed")
        .hasValueSatisfying(line -> assertThat(line).startsWith("user=admin "));
    assertThat(text(method, Principal.SYSTEM, remove.build(), accepted)).isEmpty();
    ChangeServerRequest refresh = ChangeServerRequest.newBuilder()
        .setRefresh(ServerMember.getDefaultInstance())
        .build();
    assertThat(text(method, Principal.SYSTEM, refresh, accepted)).isEmpty();
  }

  @Test
  void readsAndRequestsForAnotherMemberAreNoChanges() {
    AdministerRequest list = AdministerRequest.newBuilder()
        .setUserList(AuthUserListRequest.getDefaultInstance())
        .build();
    assertThat(text(ADMINISTER, Principal.SYSTEM, list, AdministerResponse.getDefaultInstance()))
        .isEmpty();
    ChangeStoreResponse elsewhere = ChangeStoreResponse.newBuilder()
        .setError(PlacementError.newBuilder().setCode(PlacementError.Code.NOT_LEADER))
        .build();
    assertThat(text(
            PlacementAdminGrpc.getChangeStoreMethod(),
            Principal.ANONYMOUS,
            ChangeStoreRequest.getDefaultInstance(),
            elsewhere))
        .isEmpty();
    assertThat(AuditText.mayChange(PlacementServiceGrpc.getMembersMethod().getFullMethodName()))
        .isFalse();
  }
}
