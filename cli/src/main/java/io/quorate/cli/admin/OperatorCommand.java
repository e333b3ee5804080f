package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.PlacementChange;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.model.RegionId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate operator …}: shows and cancels the operators of the placement driver. */
@Command(
    name = "operator",
    description = {
      "Show or cancel operators: the region changes of the placement driver.",
      "An operator is a list of steps for one region: add a learner, promote it, transfer the leader, remove a replica, "
          + "split, merge. A step is complete when the region's leader reports it."
    })
public final class OperatorCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "a command is missing: list or cancel");
  }

  @Command(
      name = "list",
      description = {
        "Prints the operators in progress, each with its steps (> marks the current one) and its reason.",
        "Operators are kept in memory of the PD leader: a new leader starts without them."
      })
  int list(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Option(
              names = "--ended",
              paramLabel = "N",
              defaultValue = "0",
              description =
                  "Also print up to this many finished operators, the newest first. Default: ${DEFAULT-VALUE}.")
          int ended) {
    OperatorTable.print(cluster, output, pd -> pd.admin().listOperators(ended).join());
    return ExitCode.OK;
  }

  @Command(
      name = "cancel",
      description = {
        "Cancels the region's operator. A command that was already sent may still take effect. The replica checker removes leftovers such as a learner."
      })
  int cancel(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "REGION", description = "Region id.") long region) {
    OperatorTable.print(
        cluster,
        output,
        pd -> PlacementChange.await(pd.admin().cancelOperator(new RegionId(region))));
    return ExitCode.OK;
  }
}
