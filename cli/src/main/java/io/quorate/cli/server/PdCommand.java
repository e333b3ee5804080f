package io.quorate.cli.server;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code quorate pd …}. */
@Command(
    name = "pd",
    description = "Run, list, add or remove placement drivers, or set their number.",
    subcommands = PdRunCommand.class)
public final class PdCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "a command is missing: run, list, add, remove or resize");
  }
}
