package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.PlacementChange;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.QuorateClient;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.RecoveryResponse;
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
        "Recover from permanent data loss: regions without a majority, lost placement data, or restored volumes.",
    subcommands = {RecoverPdCommand.class, RecoverVolumesCommand.class})
public final class RecoverCommand implements Runnable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(8);

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "a command is missing: show, regions, pd or volumes");
  }

  @Command(
      name = "show",
      description = {
        "Prints the regions without a majority, the state of their surviving replicas, and what would be lost.",
        "Changes nothing. Exits with 1 if there is such a region, or if other keys cannot be read."
      })
  int show(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Option(
              names = "--lost-stores",
              split = ",",
              paramLabel = "STORE",
              description =
                  "Stores that are assumed to be lost: their ids, or the names of their servers. Default: all stores without heartbeats.")
          @Nullable
          List<String> lost) {
    RecoveryFindings found = cluster.withOperator(client -> inspect(client, ids(client, lost)));
    RecoveryTable table = new RecoveryTable(cluster);
    output.print(table.json(found), out -> table.print(out, found));
    return found.isWhole() ? ExitCode.OK : ExitCode.NO;
  }

  @Command(
      name = "regions",
      description = {
        "Removes lost stores permanently and recovers each region that lost its majority from its surviving replicas.",
        "Without --accept-data-loss it only prints what would be done. The stores can never rejoin with their data.",
        "Exits with 0 only after it has read from every range of keys."
      })
  int regions(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Option(
              names = "--lost-stores",
              split = ",",
              required = true,
              paramLabel = "STORE",
              description = "All lost stores: their ids, or the names of their servers.")
          List<String> lost,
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
    RecoveryFindings left = cluster.withOperator(client -> accepted
        ? recover(cluster, client, ids(client, lost), timeout, table)
        : inspect(client, ids(client, lost)));
    output.print(table.json(left), out -> {
      table.print(out, left);
      if (!accepted) {
        out.println("nothing was changed: add --accept-data-loss to remove the stores");
      }
    });
    return accepted && left.isWhole() ? ExitCode.OK : ExitCode.NO;
  }

  private RecoveryFindings recover(
      ClientOptions cluster,
      QuorateClient client,
      List<StoreId> lost,
      Duration timeout,
      RecoveryTable table) {
    table.print(spec.commandLine().getErr(), inspect(client, lost));
    spec.commandLine().getErr().flush();
    PlacementChange.await(client.placement().recovery().giveUp(lost));
    cluster.markWritten(
        "the stores were removed and the recovery continues: see 'quorate recover show'");
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      RecoveryFindings now = poll(
          client, lost, Duration.ofNanos(deadline - System.nanoTime()), RecoveryFindings::isFinal);
      if (!now.isWhole() && now.isFinal()) {
        // A recovered region may have just split off one that has not been reported yet.
        now = poll(client, lost, REPORT_TIMEOUT, later -> later.isWhole() || !later.isFinal());
      }
      if (now.isFinal() || System.nanoTime() - deadline >= 0) {
        return now;
      }
    }
  }

  private static RecoveryFindings inspect(QuorateClient client, List<StoreId> lost) {
    return poll(client, lost, REPORT_TIMEOUT, RecoveryFindings::isReported);
  }

  private static RecoveryFindings poll(
      QuorateClient client,
      List<StoreId> lost,
      Duration timeout,
      Predicate<RecoveryFindings> done) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try (RangeProbe probe = new RangeProbe(client)) {
      while (true) {
        RecoveryResponse stuck = client.placement().recovery().show(lost).join();
        RecoveryFindings now = new RecoveryFindings(
            stuck,
            probe.unreadable(stuck.getRegionsList().stream()
                .map(region -> Wire.range(region.getRegion().getRange()))
                .toList()),
            StoreArguments.names(client.placement()));
        if (done.test(now) || System.nanoTime() - deadline >= 0) {
          return now;
        }
        new CompletableFuture<Void>()
            .completeOnTimeout(null, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
            .join();
      }
    }
  }

  private static List<StoreId> ids(QuorateClient client, @Nullable List<String> stores) {
    return stores == null ? List.of() : StoreArguments.findAll(client.placement(), stores);
  }
}
