package io.quorate.cli.auth;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.model.Bytes;
import io.quorate.proto.AdministerResponse;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthRoleDeleteRequest;
import io.quorate.proto.etcd.AuthRoleGetRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.AuthRoleListRequest;
import io.quorate.proto.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.proto.etcd.auth.Permission;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate role …}: manages roles and their permissions. */
@Command(name = "role", description = "Manage roles: the keys that their users may read and write.")
public final class RoleCommand implements Runnable {
  private static final Bytes OPEN = Bytes.wrap(new byte[1]);

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "a command is missing: add, delete, get, list, grant-permission or revoke-permission");
  }

  /** Options that select the keys of a permission. Filled in by picocli. */
  static final class Keys {
    @Option(
        names = "--prefix",
        description = "All keys with the prefix KEY. With --tuple: the subspace of the tuple KEY.")
    private boolean prefix;

    @Option(names = "--from-key", description = "All keys greater than or equal to KEY.")
    private boolean fromKey;

    @Option(names = "--end", paramLabel = "KEY", description = "End of the range, exclusive.")
    private @Nullable String end;

    private Bytes end(ClientOptions cluster, Bytes key) {
      if ((prefix ? 1 : 0) + (fromKey ? 1 : 0) + (end == null ? 0 : 1) > 1) {
        throw new IllegalArgumentException(
            "--prefix, --from-key and --end cannot be used together");
      }
      if (prefix) {
        Bytes after = cluster.startingWith(key).end();
        return after.isEmpty() ? OPEN : after;
      }
      return fromKey ? OPEN : end == null ? Bytes.EMPTY : cluster.bytes(end);
    }
  }

  @Command(name = "add", description = "Adds a role without permissions.")
  int add(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "ROLE", description = "Role name.") String role) {
    Administration.administer(
        cluster, call -> call.setRoleAdd(AuthRoleAddRequest.newBuilder().setName(role)));
    return Administration.done(output, "role", role, "added");
  }

  @Command(name = "delete", description = "Deletes a role and revokes it from all users.")
  int delete(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "ROLE", description = "Role name.") String role) {
    Administration.administer(
        cluster, call -> call.setRoleDelete(AuthRoleDeleteRequest.newBuilder().setRole(role)));
    return Administration.done(output, "role", role, "deleted");
  }

  @Command(name = "get", description = "Prints the permissions of a role.")
  int get(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "ROLE", description = "Role name.") String role) {
    AdministerResponse response = Administration.administer(
        cluster, call -> call.setRoleGet(AuthRoleGetRequest.newBuilder().setRole(role)));
    List<Map<String, Object>> permissions = response.getPermissionsList().stream()
        .map(permission -> json(cluster, permission))
        .toList();
    output.print(Map.of("role", role, "permissions", permissions), out -> {
      for (Permission each : response.getPermissionsList()) {
        Bytes end = Bytes.of(each.getRangeEnd());
        String until = end.isEmpty()
            ? ""
            : end.equals(OPEN) ? " and all greater keys" : " to " + cluster.text(end);
        out.println(each.getPermType() + " " + cluster.text(Bytes.of(each.getKey())) + until);
      }
    });
    return ExitCode.OK;
  }

  private static Map<String, Object> json(ClientOptions cluster, Permission permission) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("type", permission.getPermType().name());
    cluster.put(json, "key", Bytes.of(permission.getKey()));
    cluster.put(json, "range_end", Bytes.of(permission.getRangeEnd()));
    return json;
  }

  @Command(name = "list", description = "Prints all roles.")
  int list(@Mixin ClientOptions cluster, @Mixin Output output) {
    return Administration.names(
        cluster,
        output,
        "roles",
        call -> call.setRoleList(AuthRoleListRequest.getDefaultInstance()));
  }

  @Command(
      name = "grant-permission",
      description = "Grants a role permission to read or write keys.")
  int grantPermission(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Mixin Keys keys,
      @Parameters(paramLabel = "ROLE", description = "Role name.") String role,
      @Parameters(paramLabel = "TYPE", description = "read, write or readwrite.")
          Permission.Type type,
      @Parameters(paramLabel = "KEY", description = "The key, or the first key of the range.")
          String key) {
    Bytes first = cluster.bytes(key);
    Administration.administer(
        cluster,
        call -> call.setGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
            .setName(role)
            .setPerm(Permission.newBuilder()
                .setPermType(type)
                .setKey(first.toByteString())
                .setRangeEnd(keys.end(cluster, first).toByteString()))));
    return Administration.done(output, "role", role, "may " + type.name().toLowerCase(Locale.ROOT));
  }

  @Command(
      name = "revoke-permission",
      description = "Revokes a permission. The range must equal the granted one.")
  int revokePermission(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Mixin Keys keys,
      @Parameters(paramLabel = "ROLE", description = "Role name.") String role,
      @Parameters(paramLabel = "KEY", description = "The key, or the first key of the range.")
          String key) {
    Bytes first = cluster.bytes(key);
    Administration.administer(
        cluster,
        call -> call.setRevokePermission(AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(role)
            .setKey(first.toByteString())
            .setRangeEnd(keys.end(cluster, first).toByteString())));
    return Administration.done(output, "role", role, "no longer has this permission");
  }
}
