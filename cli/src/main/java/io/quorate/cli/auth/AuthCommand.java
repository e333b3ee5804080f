package io.quorate.cli.auth;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.AdministerResponse;
import io.quorate.proto.etcd.AuthDisableRequest;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthStatusRequest;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code quorate auth …}: enables and disables authentication. */
@Command(
    name = "auth",
    description = {
      "Enables, disables or shows authentication. Enabling requires a user 'root' with the role 'root', and --cluster-key on all processes.",
      "With authentication enabled, the permissions of the user are checked for each request."
    })
public final class AuthCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "a command is missing: enable, disable or status");
  }

  private static int administer(
      ClientOptions cluster, Output output, Consumer<AdministerRequest.Builder> call) {
    AdministerResponse response = Administration.administer(cluster, call);
    output.print(
        Map.of("enabled", response.getEnabled(), "auth_revision", response.getAuthRevision()),
        out -> out.println("authentication is "
            + (response.getEnabled() ? "enabled" : "not enabled") + ", auth revision "
            + response.getAuthRevision()));
    return ExitCode.OK;
  }

  @Command(name = "enable", description = "Enables authentication.")
  int enable(@Mixin ClientOptions cluster, @Mixin Output output) {
    return administer(
        cluster, output, call -> call.setEnable(AuthEnableRequest.getDefaultInstance()));
  }

  @Command(name = "disable", description = "Disables authentication. All clients get full access.")
  int disable(@Mixin ClientOptions cluster, @Mixin Output output) {
    return administer(
        cluster, output, call -> call.setDisable(AuthDisableRequest.getDefaultInstance()));
  }

  @Command(name = "status", description = "Prints whether authentication is enabled.")
  int status(@Mixin ClientOptions cluster, @Mixin Output output) {
    return administer(
        cluster, output, call -> call.setStatus(AuthStatusRequest.getDefaultInstance()));
  }
}
