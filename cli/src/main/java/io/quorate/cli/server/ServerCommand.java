package io.quorate.cli.server;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code quorate server …}. */
@Command(
    name = "server",
    description =
        "Run a store and a placement driver in one process, and check whether it may stop.",
    subcommands = ServerRunCommand.class)
public final class ServerCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "a command is missing: run or can-stop");
  }
}
