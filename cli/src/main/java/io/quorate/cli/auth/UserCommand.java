package io.quorate.cli.auth;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.option.Passwords;
import io.quorate.proto.AdministerResponse;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserChangePasswordRequest;
import io.quorate.proto.etcd.AuthUserDeleteRequest;
import io.quorate.proto.etcd.AuthUserGetRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.proto.etcd.AuthUserListRequest;
import io.quorate.proto.etcd.AuthUserRevokeRoleRequest;
import io.quorate.proto.etcd.auth.UserAddOptions;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate user …}: manages users. */
@Command(
    name = "user",
    description = {
      "Manage users and their roles.",
      "Users must log in only after 'quorate auth enable'."
    })
public final class UserCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "a command is missing: add, delete, get, list, passwd, grant-role or revoke-role");
  }

  @Command(name = "add", description = "Adds a user without roles.")
  int add(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(
              paramLabel = "NAME[:PASSWORD]",
              description =
                  "User name and password. Without a password, the command prompts for it.")
          String user,
      @Option(
              names = "--password-stdin",
              description = "Read the password from the first line of standard input.")
          boolean passwordStdin,
      @Option(
              names = "--no-password",
              description = "The user has no password and logs in with a client certificate.")
          boolean noPassword) {
    String name = Passwords.name(user);
    Administration.administer(
        cluster,
        call -> call.setUserAdd(AuthUserAddRequest.newBuilder()
            .setName(name)
            .setPassword(noPassword ? "" : Passwords.chosen(user, passwordStdin))
            .setOptions(UserAddOptions.newBuilder().setNoPassword(noPassword))));
    return Administration.done(output, "user", name, "added");
  }

  @Command(name = "delete", description = "Deletes a user and invalidates the user's tokens.")
  int delete(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "NAME", description = "User name.") String name) {
    Administration.administer(
        cluster, call -> call.setUserDelete(AuthUserDeleteRequest.newBuilder().setName(name)));
    return Administration.done(output, "user", name, "deleted");
  }

  @Command(name = "get", description = "Prints the roles of a user.")
  int get(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "NAME", description = "User name.") String name) {
    AdministerResponse response = Administration.administer(
        cluster, call -> call.setUserGet(AuthUserGetRequest.newBuilder().setName(name)));
    output.print(
        Map.of("user", name, "roles", response.getNamesList()),
        out ->
            out.println("user " + name + ", roles: " + String.join(" ", response.getNamesList())));
    return ExitCode.OK;
  }

  @Command(name = "list", description = "Prints all users.")
  int list(@Mixin ClientOptions cluster, @Mixin Output output) {
    return Administration.names(
        cluster,
        output,
        "users",
        call -> call.setUserList(AuthUserListRequest.getDefaultInstance()));
  }

  @Command(
      name = "passwd",
      description = "Changes the password of a user and invalidates the user's tokens.")
  int passwd(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(
              paramLabel = "NAME[:PASSWORD]",
              description =
                  "User name and password. Without a password, the command prompts for it.")
          String user,
      @Option(
              names = "--password-stdin",
              description = "Read the password from the first line of standard input.")
          boolean passwordStdin) {
    String name = Passwords.name(user);
    Administration.administer(
        cluster,
        call -> call.setChangePassword(AuthUserChangePasswordRequest.newBuilder()
            .setName(name)
            .setPassword(Passwords.chosen(user, passwordStdin))));
    return Administration.done(output, "user", name, "has a new password");
  }

  @Command(name = "grant-role", description = "Grants a role to a user.")
  int grantRole(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "NAME", description = "User name.") String name,
      @Parameters(
              paramLabel = "ROLE",
              description = "Role name. The role 'root' has all permissions.")
          String role) {
    Administration.administer(
        cluster,
        call -> call.setGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role)));
    return Administration.done(output, "user", name, "has role " + role);
  }

  @Command(name = "revoke-role", description = "Revokes a role from a user.")
  int revokeRole(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "NAME", description = "User name.") String name,
      @Parameters(paramLabel = "ROLE", description = "Role name.") String role) {
    Administration.administer(
        cluster,
        call -> call.setRevokeRole(
            AuthUserRevokeRoleRequest.newBuilder().setName(name).setRole(role)));
    return Administration.done(output, "user", name, "no longer has role " + role);
  }
}
