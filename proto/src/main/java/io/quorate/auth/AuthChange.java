package io.quorate.auth;

import com.google.protobuf.ByteString;
import io.quorate.api.Internal;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserChangePasswordRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.proto.etcd.AuthUserRevokeRoleRequest;
import io.quorate.proto.etcd.auth.Permission;
import java.util.List;
import java.util.TreeSet;

/**
 * Applies the calls of etcd's Auth service to users and roles, by etcd's rules (etcd
 * server/auth/store.go). Stateless and deterministic: every PD member computes the same result.
 * Passwords are already hashed.
 *
 * @hidden
 */
@Internal
public final class AuthChange {
  /** Maximum number of users, and of roles. */
  public static final int NAMES_MAX = 10_000;

  /** Maximum number of permissions of one role. */
  public static final int PERMISSIONS_MAX = 10_000;

  /** Maximum length of a user or role name. */
  public static final int NAME_CHARS_MAX = 256;

  private static final String ROOT = User.ROOT;
  private static final ByteString OPEN = ByteString.copyFrom(new byte[1]);

  /**
   * The result of a call.
   *
   * @param image users and roles after the call
   * @param refusal error text if the call was refused; empty if it succeeded, also without a change
   */
  public record Result(AuthImage image, String refusal) {}

  private AuthChange() {}

  /**
   * Applies the call of a request. A retry of a recent change, recognized by its nonce, changes
   * nothing.
   */
  @SuppressWarnings(
      "ReferenceEquality") // A call without effect returns the image that it was given.
  public static Result apply(AuthImage image, AdministerRequest request) {
    if (image.hasApplied(request.getNonce())) {
      return done(image);
    }
    Result result = decide(image, request);
    return result.image() == image
        ? result
        : new Result(result.image().changedBy(request.getNonce()), result.refusal());
  }

  private static Result decide(AuthImage image, AdministerRequest request) {
    return switch (request.getCallCase()) {
      case ENABLE -> enable(image);
      case DISABLE -> image.enabled() ? done(image.withEnabled(false)) : done(image);
      case USER_ADD -> addUser(image, request.getUserAdd());
      case USER_DELETE -> deleteUser(image, request.getUserDelete().getName());
      case CHANGE_PASSWORD -> changePassword(image, request.getChangePassword());
      case GRANT_ROLE -> grantRole(image, request.getGrantRole());
      case REVOKE_ROLE -> revokeRole(image, request.getRevokeRole());
      case ROLE_ADD -> addRole(image, request.getRoleAdd().getName());
      case ROLE_DELETE -> deleteRole(image, request.getRoleDelete().getRole());
      case GRANT_PERMISSION -> grant(image, request.getGrantPermission());
      case REVOKE_PERMISSION -> revoke(image, request.getRevokePermission());
      // The leader logs an imported user as USER_ADD.
      case USER_GET,
          USER_LIST,
          ROLE_GET,
          ROLE_LIST,
          STATUS,
          EXPORT_RULES,
          IMPORT_USER,
          CALL_NOT_SET -> done(image);
    };
  }

  /** Returns whether the call can change users or roles. The other calls only read. */
  public static boolean isChange(AdministerRequest request) {
    return switch (request.getCallCase()) {
      case USER_GET, USER_LIST, ROLE_GET, ROLE_LIST, STATUS, EXPORT_RULES, CALL_NOT_SET -> false;
      default -> true;
    };
  }

  private static Result done(AuthImage image) {
    return new Result(image, "");
  }

  private static Result refused(AuthImage image, AuthError why) {
    return new Result(image, why.text());
  }

  private static Result tooMany(AuthImage image, String what, int max) {
    return new Result(image, "quorate: the limit is reached: " + max + " " + what);
  }

  private static Result enable(AuthImage image) {
    if (image.enabled()) {
      return done(image);
    }
    User root = image.users().get(ROOT);
    if (root == null) {
      return refused(image, AuthError.ROOT_USER_NOT_EXIST);
    }
    return root.isRoot()
        ? done(image.withEnabled(true))
        : refused(image, AuthError.ROOT_ROLE_NOT_EXIST);
  }

  private static Result addUser(AuthImage image, AuthUserAddRequest add) {
    String name = add.getName();
    if (name.isEmpty()) {
      return refused(image, AuthError.USER_EMPTY);
    }
    if (image.users().containsKey(name)) {
      return refused(image, AuthError.USER_ALREADY_EXISTS);
    }
    if (name.length() > NAME_CHARS_MAX) {
      return new Result(
          image, "quorate: a name may have at most " + NAME_CHARS_MAX + " characters");
    }
    if (image.users().size() >= NAMES_MAX) {
      return tooMany(image, "users", NAMES_MAX);
    }
    return done(image.with(new User(
        name,
        add.getHashedPassword(),
        add.getOptions().getNoPassword(),
        new TreeSet<>(),
        image.revision() + 1)));
  }

  private static Result deleteUser(AuthImage image, String name) {
    if (image.enabled() && name.equals(ROOT)) {
      return refused(image, AuthError.INVALID_MANAGEMENT);
    }
    return image.users().containsKey(name)
        ? done(image.withoutUser(name))
        : refused(image, AuthError.USER_NOT_FOUND);
  }

  private static Result changePassword(AuthImage image, AuthUserChangePasswordRequest change) {
    User user = image.users().get(change.getName());
    if (user == null) {
      return refused(image, AuthError.USER_NOT_FOUND);
    }
    return done(image.with(user.withPassword(change.getHashedPassword(), image.revision() + 1)));
  }

  private static Result grantRole(AuthImage image, AuthUserGrantRoleRequest grant) {
    User user = image.users().get(grant.getUser());
    if (user == null) {
      return refused(image, AuthError.USER_NOT_FOUND);
    }
    if (!grant.getRole().equals(ROOT) && !image.roles().containsKey(grant.getRole())) {
      return refused(image, AuthError.ROLE_NOT_FOUND);
    }
    return user.roles().contains(grant.getRole())
        ? done(image)
        : done(image.with(user.withRole(grant.getRole())));
  }

  private static Result revokeRole(AuthImage image, AuthUserRevokeRoleRequest revoke) {
    if (image.enabled() && revoke.getName().equals(ROOT) && revoke.getRole().equals(ROOT)) {
      return refused(image, AuthError.INVALID_MANAGEMENT);
    }
    User user = image.users().get(revoke.getName());
    if (user == null) {
      return refused(image, AuthError.USER_NOT_FOUND);
    }
    return user.roles().contains(revoke.getRole())
        ? done(image.with(user.withoutRole(revoke.getRole())))
        : refused(image, AuthError.ROLE_NOT_GRANTED);
  }

  private static Result addRole(AuthImage image, String name) {
    if (name.isEmpty()) {
      return refused(image, AuthError.ROLE_EMPTY);
    }
    if (image.roles().containsKey(name)) {
      return refused(image, AuthError.ROLE_ALREADY_EXISTS);
    }
    if (name.length() > NAME_CHARS_MAX) {
      return new Result(
          image, "quorate: a name may have at most " + NAME_CHARS_MAX + " characters");
    }
    return image.roles().size() >= NAMES_MAX
        ? tooMany(image, "roles", NAMES_MAX)
        : done(image.with(new Role(name, List.of())));
  }

  private static Result deleteRole(AuthImage image, String name) {
    if (image.enabled() && name.equals(ROOT)) {
      return refused(image, AuthError.INVALID_MANAGEMENT);
    }
    return image.roles().containsKey(name)
        ? done(image.withoutRole(name))
        : refused(image, AuthError.ROLE_NOT_FOUND);
  }

  private static Result grant(AuthImage image, AuthRoleGrantPermissionRequest grant) {
    if (!grant.hasPerm()) {
      return refused(image, AuthError.PERMISSION_NOT_GIVEN);
    }
    Permission permission = grant.getPerm();
    if (!isRange(permission.getKey(), permission.getRangeEnd())) {
      return refused(image, AuthError.INVALID_MANAGEMENT);
    }
    Role role = image.roles().get(grant.getName());
    if (role == null) {
      return refused(image, AuthError.ROLE_NOT_FOUND);
    }
    Role granted = role.granted(permission);
    return granted.permissions().size() > PERMISSIONS_MAX
        ? tooMany(image, "permissions of the role", PERMISSIONS_MAX)
        : done(image.with(granted));
  }

  /** Returns whether a permission with this key and range end covers at least one key. */
  public static boolean isRange(ByteString key, ByteString end) {
    return !key.isEmpty()
        && (end.isEmpty()
            || end.equals(OPEN)
            || ByteString.unsignedLexicographicalComparator().compare(key, end) < 0);
  }

  private static Result revoke(AuthImage image, AuthRoleRevokePermissionRequest revoke) {
    Role role = image.roles().get(revoke.getRole());
    if (role == null) {
      return refused(image, AuthError.ROLE_NOT_FOUND);
    }
    Role left = role.revoked(revoke.getKey(), revoke.getRangeEnd());
    return left.equals(role)
        ? refused(image, AuthError.PERMISSION_NOT_GRANTED)
        : done(image.with(left));
  }
}
