package io.quorate.cli.server;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code quorate gateway}. */
@Command(
    name = "gateway",
    description =
        "Run a gateway: a process that serves etcd's API for a cluster and stores no data.",
    subcommands = GatewayRunCommand.class)
public final class GatewayCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "a command is missing");
  }
}
