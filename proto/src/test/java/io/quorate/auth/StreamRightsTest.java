package io.quorate.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.proto.AuthRole;
import io.quorate.proto.AuthRules;
import io.quorate.proto.AuthUser;
import io.quorate.proto.etcd.auth.Permission;
import org.junit.jupiter.api.Test;

class StreamRightsTest {
  private static final Principal WEB = Principal.user("web", 1);

  /** Returns rules by which the user reads the keys that begin with these letters. */
  private static PermissionChecker reading(long revision, String letters) {
    AuthRole.Builder role = AuthRole.newBuilder().setName("app");
    letters
        .chars()
        .forEach(letter -> role.addPermissions(Permission.newBuilder()
            .setKey(ByteString.copyFrom(new byte[] {(byte) letter}))
            .setRangeEnd(ByteString.copyFrom(new byte[] {(byte) (letter + 1)}))));
    return new PermissionChecker(AuthImage.of(AuthRules.newBuilder()
        .setRevision(revision)
        .setEnabled(true)
        .addUsers(AuthUser.newBuilder().setName("web").addRoles("app"))
        .addRoles(role)
        .build()));
  }

  @Test
  void aGrantKeepsTheStreamAndARevocationEndsItForGood() {
    StreamRights rights = new StreamRights(WEB);
    assertThat(rights.areKeptBy(reading(1, "a"))).isTrue();
    assertThat(rights.areKeptBy(reading(2, "ac"))).isTrue();
    assertThat(rights.areKeptBy(reading(3, "ab"))).isFalse();
    assertThat(rights.areKeptBy(reading(4, "abc"))).isFalse();
  }

  @Test
  void theLossOfTheRootRoleEndsTheStream() {
    PermissionChecker asRoot = new PermissionChecker(AuthImage.of(AuthRules.newBuilder()
        .setRevision(1)
        .setEnabled(true)
        .addUsers(AuthUser.newBuilder().setName("web").addRoles("root"))
        .build()));
    StreamRights rights = new StreamRights(WEB);
    assertThat(rights.areKeptBy(asRoot)).isTrue();
    assertThat(rights.areKeptBy(reading(2, "a"))).isFalse();
  }

  @Test
  void aRequestThatOlderRulesAdmittedEndsTheStream() {
    StreamRights rights = new StreamRights(WEB);
    assertThat(rights.areKeptBy(reading(2, "a"))).isTrue();
    assertThat(rights.areKeptBy(reading(1, "ab"))).isFalse();
  }

  @Test
  void enabledAuthenticationEndsAnAnonymousStream() {
    StreamRights rights = new StreamRights(Principal.ANONYMOUS);
    assertThat(rights.areKeptBy(new PermissionChecker(AuthImage.EMPTY))).isTrue();
    assertThat(rights.areKeptBy(reading(1, "a"))).isFalse();
  }
}
