package io.quorate.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.proto.AuthRole;
import io.quorate.proto.AuthRules;
import io.quorate.proto.AuthUser;
import io.quorate.proto.etcd.auth.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StreamRightsTest {
  private static final Principal WEB = Principal.user("web", 1);

  /** Returns rules by which the user reads the keys that begin with these letters. */
  private static AuthImage reading(long revision, String letters) {
    AuthRole.Builder role = AuthRole.newBuilder().setName("app");
    letters
        .chars()
        .forEach(letter -> role.addPermissions(Permission.newBuilder()
            .setKey(ByteString.copyFrom(new byte[] {(byte) letter}))
            .setRangeEnd(ByteString.copyFrom(new byte[] {(byte) (letter + 1)}))));
    return AuthImage.of(AuthRules.newBuilder()
        .setRevision(revision)
        .setEnabled(true)
        .addUsers(AuthUser.newBuilder().setName("web").addRoles("app"))
        .addRoles(role)
        .build());
  }

  private static List<PermissionChecker> chain(AuthImage... images) {
    List<PermissionChecker> all = new ArrayList<>(List.of(new PermissionChecker(images[0])));
    for (int i = 1; i < images.length; i++) {
      all.add(all.get(i - 1).followedBy(images[i]));
    }
    return all;
  }

  @Test
  void aGrantKeepsTheStreamAndARevocationEndsItForGood() {
    StreamRights rights = new StreamRights(WEB);
    assertThat(
            chain(reading(1, "a"), reading(2, "ac"), reading(3, "ab"), reading(4, "abc")).stream()
                .map(rights::areKeptBy))
        .containsExactly(true, true, false, false);
  }

  @Test
  void anIdleStreamNoticesALossInRulesThatItNeverSawAndALaterStreamDoesNot() {
    List<PermissionChecker> rules = chain(reading(1, "ab"), reading(2, "a"), reading(3, "ac"));
    StreamRights idle = new StreamRights(WEB);
    StreamRights later = new StreamRights(WEB);

    assertThat(Stream.of(0, 2).map(rules::get).map(idle::areKeptBy)).containsExactly(true, false);
    assertThat(Stream.of(1, 2).map(rules::get).map(later::areKeptBy)).containsExactly(true, true);
  }

  @Test
  void aPermissionThatOtherRolesGiveTogetherIsNotLost() {
    AuthRules divided = reading(2, "a").message(false).toBuilder()
        .addRoles(reading(2, "b").message(false).getRoles(0).toBuilder().setName("other"))
        .setUsers(0, AuthUser.newBuilder().setName("web").addRoles("app").addRoles("other"))
        .build();
    StreamRights rights = new StreamRights(WEB);

    assertThat(chain(reading(1, "ab"), AuthImage.of(divided), reading(3, "a")).stream()
            .map(rights::areKeptBy))
        .containsExactly(true, true, false);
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
    assertThat(rights.areKeptBy(asRoot.followedBy(reading(2, "a")))).isFalse();
  }

  private static AuthImage withRoles(AuthImage rules, String... roles) {
    return AuthImage.of(rules.message(false).toBuilder()
        .setUsers(0, AuthUser.newBuilder().setName("web").addAllRoles(List.of(roles)))
        .build());
  }

  /** Returns whether a stream continues that sees only the first and the last rules. */
  private static boolean continues(AuthImage... images) {
    List<PermissionChecker> rules = chain(images);
    StreamRights rights = new StreamRights(WEB);
    assertThat(rights.areKeptBy(rules.get(0))).isTrue();
    return rights.areKeptBy(rules.get(rules.size() - 1));
  }

  @Test
  void theLossOfARoleEndsTheStream() {
    assertThat(continues(reading(1, "a"), withRoles(reading(2, "a")))).isFalse();
  }

  @Test
  void theDeletionOfTheUserEndsTheStream() {
    AuthRules deleted = reading(2, "a").message(false).toBuilder().clearUsers().build();
    assertThat(continues(reading(1, "a"), AuthImage.of(deleted))).isFalse();
  }

  @Test
  void aLossIsNoticedAlthoughTheUserWasRootMeanwhile() {
    assertThat(continues(reading(1, "ab"), withRoles(reading(2, "ab"), "root"), reading(3, "a")))
        .isFalse();
  }

  @Test
  void enabledAuthenticationEndsTheStreamOfAUserOtherThanRoot() {
    AuthRules disabled =
        reading(1, "a").message(false).toBuilder().setEnabled(false).build();
    assertThat(continues(AuthImage.of(disabled), reading(2, "a"))).isFalse();
    assertThat(continues(AuthImage.of(disabled), withRoles(reading(2, "a"), "root")))
        .isTrue();
  }

  @Test
  void aRequestThatOlderRulesAdmittedEndsTheStream() {
    StreamRights rights = new StreamRights(WEB);
    List<PermissionChecker> rules = chain(reading(1, "ab"), reading(2, "a"));
    assertThat(rights.areKeptBy(rules.get(1))).isTrue();
    assertThat(rights.areKeptBy(rules.get(0))).isFalse();
  }

  @Test
  void enabledAuthenticationEndsAnAnonymousStream() {
    StreamRights rights = new StreamRights(Principal.ANONYMOUS);
    assertThat(rights.areKeptBy(new PermissionChecker(AuthImage.EMPTY))).isTrue();
    assertThat(rights.areKeptBy(new PermissionChecker(reading(1, "a")))).isFalse();
  }
}
