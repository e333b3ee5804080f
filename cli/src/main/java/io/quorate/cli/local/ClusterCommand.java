package io.quorate.cli.local;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code quorate cluster …}. */
@Command(
    name = "cluster",
    description = "Start, grow, stop and show a local cluster of real processes.",
    subcommands = {
      ClusterStartCommand.class,
      ClusterAddCommand.class,
      ClusterStopCommand.class,
      ClusterStatusCommand.class
    })
public final class ClusterCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "a command is missing: start, add, stop or status");
  }
}
