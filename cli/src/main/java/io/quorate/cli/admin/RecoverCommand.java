package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.PlacementChange;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.RecoveryClient;
import io.quorate.model.StoreId;
import io.quorate.proto.RecoveryResponse;
import io.quorate.proto.StuckRegion.State;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code quorate recover …}. */
@Command(
    name = "recover",
    description =
        "Recover from permanent data loss: regions without a majority, or lost placement data.",
    subcommands = RecoverPdCommand.class)
public final class RecoverCommand implements Runnable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(8);

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "a command is missing: show, regions or pd");
  }

  @Command(
      name = "show",
      description = {
        "Prints the regions without a majority, the state of their surviving replicas, and what would be lost.",
        "Changes nothing. Exits with 1 if there is such a region."
      })
  int show(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Option(
              names = "--lost-stores",
              split = ",",
              paramLabel = "STORE",
              description =
                  "Stores that are assumed to be lost. Default: all stores without heartbeats.")
          @Nullable
          List<Long> lost) {
    RecoveryResponse found =
        cluster.withPlacement(pd -> reported(pd.recovery(), ids(lost), REPORT_TIMEOUT));
    RecoveryTable table = new RecoveryTable(cluster);
    output.print(table.json(found), out -> table.print(out, found));
    return found.getStuck() == 0 ? ExitCode.OK : ExitCode.NO;
  }

  @Command(
      name = "regions",
      description = {
        "Removes lost stores permanently and recovers each region that lost its majority from its surviving replicas.",
        "Without --accept-data-loss it only prints what would be done. The stores can never rejoin with their data."
      })
  int regions(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Option(
              names = "--lost-stores",
              split = ",",
              required = true,
              paramLabel = "STORE",
              description = "Ids of all lost stores.")
          List<Long> lost,
      @Option(
              names = "--accept-data-loss",
              description = "Execute the recovery. Writes that only the lost stores had are lost.")
          boolean accepted,
      @Option(
              names = "--wait-timeout",
              paramLabel = "TIME",
              defaultValue = "2m",
              description =
                  "Maximum time to wait until all regions are available. Default: ${DEFAULT-VALUE}.")
          Duration timeout) {
    RecoveryTable table = new RecoveryTable(cluster);
    RecoveryResponse left = cluster.withPlacement(pd -> accepted
        ? recover(cluster, pd, ids(lost), timeout, table)
        : reported(pd.recovery(), ids(lost), REPORT_TIMEOUT));
    output.print(table.json(left), out -> {
      table.print(out, left);
      if (!accepted) {
        out.println("nothing was changed: add --accept-data-loss to remove the stores");
      }
    });
    return accepted && left.getStuck() == 0 ? ExitCode.OK : ExitCode.NO;
  }

  private RecoveryResponse recover(
      ClientOptions cluster,
      PlacementClient pd,
      List<StoreId> lost,
      Duration timeout,
      RecoveryTable table) {
    RecoveryResponse before = reported(pd.recovery(), lost, REPORT_TIMEOUT);
    table.print(spec.commandLine().getErr(), before);
    spec.commandLine().getErr().flush();
    PlacementChange.await(pd.recovery().giveUp(lost));
    cluster.markWritten(
        "the stores were removed and the recovery continues: see 'quorate recover show'");
    return poll(pd.recovery(), lost, timeout, RecoverCommand::isDone);
  }

  /** Returns whether the remaining regions cannot be recovered by waiting. */
  private static boolean isDone(RecoveryResponse now) {
    return now.getRegionsList().stream()
        .allMatch(region -> region.getState() == State.GONE || region.getState() == State.BLOCKED);
  }

  private static RecoveryResponse reported(
      RecoveryClient recovery, List<StoreId> lost, Duration timeout) {
    return poll(
        recovery,
        lost,
        timeout,
        now ->
            now.getRegionsList().stream().noneMatch(region -> region.getState() == State.WAITING));
  }

  private static RecoveryResponse poll(
      RecoveryClient recovery,
      List<StoreId> lost,
      Duration timeout,
      Predicate<RecoveryResponse> done) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      RecoveryResponse now = recovery.show(lost).join();
      if (done.test(now) || System.nanoTime() - deadline >= 0) {
        return now;
      }
      new CompletableFuture<Void>()
          .completeOnTimeout(null, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
  }

  private static List<StoreId> ids(@Nullable List<Long> stores) {
    return stores == null ? List.of() : stores.stream().map(StoreId::new).toList();
  }
}
