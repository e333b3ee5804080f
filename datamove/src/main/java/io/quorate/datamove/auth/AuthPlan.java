package io.quorate.datamove.auth;

import com.google.protobuf.ByteString;
import io.quorate.auth.AuthChange;
import io.quorate.auth.AuthImage;
import io.quorate.auth.Role;
import io.quorate.auth.User;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.AuthUser;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.proto.etcd.AuthUserRevokeRoleRequest;
import io.quorate.proto.etcd.auth.Permission;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Decides which calls give a cluster the users and roles of another one. Pure. */
final class AuthPlan {
  private static final ByteString LEAST_KEY = ByteString.copyFrom(new byte[1]);

  private AuthPlan() {}

  /**
   * Returns the calls in their order; none if nothing is missing. Users that exist in the target
   * keep their passwords. Users and roles that only the target has remain.
   */
  static List<AdministerRequest> calls(AuthImage source, AuthImage target) {
    List<AdministerRequest.Builder> calls = new ArrayList<>();
    for (Role role : source.roles().values()) {
      addRole(role, Optional.ofNullable(target.roles().get(role.name())), calls);
    }
    for (User user : source.users().values()) {
      Set<String> roles = new TreeSet<>(user.roles());
      roles.removeIf(role -> !role.equals(User.ROOT) && !source.roles().containsKey(role));
      addUser(user, roles, Optional.ofNullable(target.users().get(user.name())), calls);
    }
    return calls.stream().map(AdministerRequest.Builder::build).toList();
  }

  private static AdministerRequest.Builder call() {
    return AdministerRequest.newBuilder();
  }

  private static void addRole(
      Role role, Optional<Role> existing, List<AdministerRequest.Builder> calls) {
    String name = role.name();
    if (existing.isEmpty()) {
      calls.add(call().setRoleAdd(AuthRoleAddRequest.newBuilder().setName(name)));
    }
    if (name.equals(User.ROOT)) {
      // It has all permissions, whatever is stored with it.
      return;
    }
    List<Permission> wanted = role.permissions().stream()
        .map(AuthPlan::withKey)
        .filter(AuthPlan::coversKeys)
        .toList();
    List<Permission> present = existing.map(Role::permissions).orElse(List.of());
    for (Permission extra : without(present, wanted)) {
      calls.add(call()
          .setRevokePermission(AuthRoleRevokePermissionRequest.newBuilder()
              .setRole(name)
              .setKey(extra.getKey())
              .setRangeEnd(extra.getRangeEnd())));
    }
    for (Permission missing : without(wanted, present)) {
      calls.add(call()
          .setGrantPermission(
              AuthRoleGrantPermissionRequest.newBuilder().setName(name).setPerm(missing)));
    }
  }

  /** Old versions of etcd accept a range that starts with the empty key. */
  private static Permission withKey(Permission permission) {
    return permission.getKey().isEmpty() && !permission.getRangeEnd().isEmpty()
        ? permission.toBuilder().setKey(LEAST_KEY).build()
        : permission;
  }

  /** Old versions of etcd also accept empty ranges, which grant nothing. */
  private static boolean coversKeys(Permission permission) {
    return AuthChange.isRange(permission.getKey(), permission.getRangeEnd());
  }

  private static void addUser(
      User user,
      Set<String> roles,
      Optional<User> existing,
      List<AdministerRequest.Builder> calls) {
    String name = user.name();
    if (existing.isEmpty()) {
      calls.add(call()
          .setImportUser(AuthUser.newBuilder()
              .setName(name)
              .setPasswordHash(user.passwordHash())
              .setNoPassword(user.noPassword())));
    }
    Set<String> present = existing.<Set<String>>map(User::roles).orElse(Set.of());
    for (String missing : without(roles, present)) {
      calls.add(call()
          .setGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(missing)));
    }
    for (String extra : without(present, roles)) {
      // The target cannot be administered without it.
      if (!(name.equals(User.ROOT) && extra.equals(User.ROOT))) {
        calls.add(call()
            .setRevokeRole(AuthUserRevokeRoleRequest.newBuilder().setName(name).setRole(extra)));
      }
    }
  }

  static <T> Set<T> without(Collection<T> all, Collection<T> removed) {
    Set<T> left = new LinkedHashSet<>(all);
    removed.forEach(left::remove);
    return left;
  }
}
