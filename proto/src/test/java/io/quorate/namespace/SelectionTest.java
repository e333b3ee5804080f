package io.quorate.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.auth.AuthError;
import io.quorate.auth.AuthImage;
import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.proto.AuthRules;
import io.quorate.proto.AuthUser;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.NamespaceSettings;
import io.quorate.proto.NamespaceUpdate;
import java.util.List;
import org.junit.jupiter.api.Test;

class SelectionTest {
  private static final int PORT = 2479;
  private static final NamespaceTable TABLE = NamespaceTable.EMPTY.with(NamespaceUpdate.newBuilder()
      .setLastId(3)
      .addChanged(NamespaceInfo.newBuilder()
          .setId(1)
          .setName("shop")
          .setSettings(NamespaceSettings.newBuilder().setPort(PORT)))
      .addChanged(NamespaceInfo.newBuilder().setId(2).setName("blog"))
      .build());
  private static final AuthImage USERS = AuthImage.of(AuthRules.newBuilder()
      .setEnabled(true)
      .addUsers(AuthUser.newBuilder().setName("root").addRoles("root"))
      .addUsers(AuthUser.newBuilder().setName("team/web"))
      .build());
  private static final Principal ROOT = Principal.certified("root");

  private static Selection shared(Principal caller, int requested) {
    return Selection.of(caller, requested, TABLE, new PermissionChecker(USERS));
  }

  private static Selection onPort(Principal caller) {
    return Selection.onPort(caller, PORT, TABLE, USERS);
  }

  @Test
  void aCertificateSelectsByItsName() {
    assertThat(shared(Principal.certified("shop/root"), 0))
        .isEqualTo(Selection.accepted(1, ROOT.in(1)));
    assertThat(shared(Principal.certified("team/web"), 0).namespace()).isZero();
    assertThat(shared(Principal.certified("shpo/root"), 0).refusal())
        .contains(AuthError.NAMESPACE_NOT_FOUND);
  }

  @Test
  void onlyAnOperatorSelectsByTheHeader() {
    assertThat(shared(ROOT, 2)).isEqualTo(Selection.accepted(2, ROOT));
    assertThat(List.of(ROOT.in(1), Principal.certified("team/web"), Principal.ANONYMOUS))
        .allMatch(caller -> shared(caller, 2).refusal().isPresent());
    assertThat(shared(ROOT, 4).refusal()).contains(AuthError.NAMESPACE_NOT_FOUND);
  }

  @Test
  void anOutdatedTokenNeverReachesDefault() {
    assertThat(shared(ROOT.in(3), 0).refusal()).contains(AuthError.INVALID_TOKEN);
    assertThat(new PermissionChecker(AuthImage.EMPTY).refusal(Principal.UNPROVEN.in(1)))
        .contains(AuthError.INVALID_TOKEN);
  }

  @Test
  void aPortKnowsOnlyItsOwnUsers() {
    assertThat(onPort(Principal.certified("shop/root")))
        .isEqualTo(Selection.accepted(1, ROOT.in(1)));
    assertThat(onPort(Principal.certified("blog/root")).refusal())
        .contains(AuthError.PERMISSION_DENIED);
    assertThat(onPort(ROOT)).isEqualTo(Selection.accepted(1, Principal.ANONYMOUS.in(1)));
    assertThat(Selection.onPort(Principal.ANONYMOUS, PORT, TABLE, AuthImage.EMPTY))
        .isEqualTo(Selection.accepted(1, Principal.ANONYMOUS));
    assertThat(onPort(Principal.user("root", 9)))
        .isEqualTo(Selection.accepted(1, Principal.UNPROVEN.in(1)));
  }

  @Test
  void aTokenOfAnEarlierNamespaceWithTheSameIdIsInvalid() {
    assertThat(shared(Principal.user("root", 9).in(1, 77), 0).refusal())
        .contains(AuthError.INVALID_TOKEN);
  }

  @Test
  void theAuditLogDoesNotTakeAGatewayForTheOperator() {
    assertThat(Selection.accepted(7, Principal.SYSTEM).logFields()).endsWith("by_operator=false");
    assertThat(Selection.accepted(7, Principal.certified("root")).logFields())
        .endsWith("by_operator=true");
  }
}
