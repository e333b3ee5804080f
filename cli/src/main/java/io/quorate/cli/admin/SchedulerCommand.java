package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.PlacementChange;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.text.Units;
import io.quorate.proto.SchedulerStatus;
import io.quorate.proto.SchedulersResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate scheduler …}: shows and pauses the schedulers of the placement driver. */
@Command(
    name = "scheduler",
    description = {
      "Show, pause or resume the schedulers of the placement driver.",
      "'quorate settings' has their limits."
    })
public final class SchedulerCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "a command is missing: list, pause or resume");
  }

  @Command(
      name = "list",
      description =
          "Prints all schedulers, whether they are paused, and the number of their current operators.")
  int list(@Mixin ClientOptions cluster, @Mixin Output output) {
    print(output, cluster.withPlacement(pd -> pd.admin().listSchedulers().join()));
    return ExitCode.OK;
  }

  @Command(
      name = "pause",
      description = {
        "Pauses a scheduler. Its current operators continue (see 'quorate operator cancel').",
        "A new PD leader keeps the pause."
      })
  int pause(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "NAME", description = "Name of the scheduler, see 'scheduler list'.")
          String name,
      @Option(
              names = "--for",
              paramLabel = "TIME",
              defaultValue = "0s",
              description =
                  "Duration, for example 10m. 0s: until it is resumed. Default: ${DEFAULT-VALUE}.")
          Duration time) {
    print(
        output,
        cluster.withPlacement(pd -> PlacementChange.await(pd.admin().pauseScheduler(name, time))));
    return ExitCode.OK;
  }

  @Command(name = "resume", description = "Resumes a scheduler.")
  int resume(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "NAME", description = "Name of the scheduler, see 'scheduler list'.")
          String name) {
    print(
        output,
        cluster.withPlacement(pd -> PlacementChange.await(pd.admin().resumeScheduler(name))));
    return ExitCode.OK;
  }

  private static void print(Output output, SchedulersResponse response) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("planning", response.getPlanning());
    json.put("last_round_us", response.getLastRoundMicros());
    json.put(
        "schedulers",
        response.getSchedulersList().stream().map(SchedulerCommand::json).toList());
    output.print(json, out -> {
      Table table = new Table("%-32s %-22s %s").row("scheduler", "state", "operators");
      for (SchedulerStatus each : response.getSchedulersList()) {
        table.row(each.getName(), state(each), each.getRunning());
      }
      table.print(out);
      if (!response.getPlanning()) {
        out.println("The PD leader waits for region heartbeats: nothing is scheduled yet.");
      }
    });
  }

  private static Table.Cell state(SchedulerStatus scheduler) {
    long millis = scheduler.getPausedForMs();
    if (scheduler.getPaused() && millis != 0) {
      return Table.text(
          "paused for " + (millis + 999) / 1_000 + " s",
          "paused for " + Units.duration(Duration.ofMillis(millis)));
    }
    String state = scheduler.getPaused() ? "paused" : "active";
    return Table.text(state, state);
  }

  private static Map<String, Object> json(SchedulerStatus scheduler) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("name", scheduler.getName());
    json.put("paused", scheduler.getPaused());
    json.put("paused_for_ms", scheduler.getPausedForMs());
    json.put("operators", scheduler.getRunning());
    return json;
  }
}
