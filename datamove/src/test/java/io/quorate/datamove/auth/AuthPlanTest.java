package io.quorate.datamove.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.auth.AuthChange;
import io.quorate.auth.AuthImage;
import io.quorate.auth.Role;
import io.quorate.auth.User;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.etcd.auth.Permission;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AuthPlanTest {
  private static Permission permission(Permission.Type type, String key, String end) {
    return Permission.newBuilder()
        .setPermType(type)
        .setKey(ByteString.copyFromUtf8(key))
        .setRangeEnd(ByteString.copyFromUtf8(end))
        .build();
  }

  private static AuthImage image(String hash, Set<String> granted, Role... roles) {
    SortedMap<String, Role> byName = new TreeMap<>();
    Stream.of(roles).forEach(role -> byName.put(role.name(), role));
    return new AuthImage(
        0,
        false,
        new TreeMap<>(Map.of("app", new User("app", hash, false, new TreeSet<>(granted), 0))),
        byName,
        0);
  }

  @Test
  void targetLosesRevokedPermissionsAndKeepsItsPasswords() {
    Permission read = permission(Permission.Type.READ, "a", "b");
    AuthImage source = image(
        "",
        Set.of("data", "deleted"),
        new Role(
            "data",
            List.of(
                read,
                permission(Permission.Type.READ, "z", "a"),
                permission(Permission.Type.READ, "", "0"))));
    AuthImage target = image(
        "own",
        Set.of("root"),
        new Role(
            "data",
            List.of(
                permission(Permission.Type.READWRITE, "a", "b"),
                permission(Permission.Type.READ, "x", ""))));
    for (AdministerRequest call : AuthPlan.calls(source, target)) {
      AuthChange.Result result = AuthChange.apply(target, call);
      assertThat(result.refusal()).isEmpty();
      target = result.image();
    }
    AuthImage expected = image(
        "own",
        Set.of("data"),
        new Role("data", List.of(permission(Permission.Type.READ, "\0", "0"), read)));
    assertThat(target.users()).isEqualTo(expected.users());
    assertThat(target.roles()).isEqualTo(expected.roles());
    assertThat(AuthPlan.calls(source, target)).isEmpty();
  }
}
