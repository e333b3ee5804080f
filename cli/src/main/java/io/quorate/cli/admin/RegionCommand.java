package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.PlacementClient;
import io.quorate.model.Bytes;
import io.quorate.model.RegionId;
import io.quorate.model.StoreNames;
import io.quorate.proto.CheckRegionsResponse;
import io.quorate.proto.LocatedRegion;
import io.quorate.proto.OperatorStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate region …}: shows regions and changes them manually. */
@Command(
    name = "region",
    description = {
      "List, explain and change regions.",
      "Changes run as operators of the placement driver. These commands print the operator and return immediately, or with --wait when it has finished. 'quorate operator list --ended 10' shows the results."
    },
    subcommands = RegionListCommand.class)
public final class RegionCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "a command is missing: list, show, split, merge, transfer-leader, move-peer, why or check");
  }

  @Command(
      name = "show",
      description = "Prints one region, its replicas, and its current operator.")
  int show(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "REGION", description = "Region id.") long id) {
    record Shown(List<LocatedRegion> listing, List<OperatorStatus> operators, StoreNames names) {}
    Shown shown = cluster.withPlacement(pd -> new Shown(
        pd.lookupMessage(new RegionId(id)).join().getRegionsList(),
        pd.admin().listOperators(0).join().stream()
            .filter(operator -> operator.getRegionId() == id)
            .toList(),
        StoreArguments.names(pd)));
    if (shown.listing().isEmpty()) {
      output.print(Map.of(), out -> out.println("region " + id + " is unknown"));
      return ExitCode.NO;
    }
    Located region = Located.of(shown.listing().get(0));
    RegionTable table = new RegionTable(cluster, List.of(region));
    Map<String, Object> json = table.json(region);
    json.put(
        "operators",
        shown.operators().stream().map(OperatorStatus::getStepsList).toList());
    output.print(json, out -> {
      table.print(out, shown.listing(), shown.names());
      if (!region.down().isEmpty() || !region.pending().isEmpty()) {
        out.println("replicas down: " + region.down() + ", behind: " + region.pending());
      }
      if (region.check().isPresent()) {
        out.println("consistency check:");
        table.printChecks(out, List.of(region));
      }
      shown
          .operators()
          .forEach(operator -> out.println(
              "in progress: " + operator.getStepsList() + ", step " + (operator.getStep() + 1)
                  + " by " + operator.getPlannedBy() + ": " + operator.getWhy()));
    });
    return ExitCode.OK;
  }

  @Command(
      name = "split",
      description = {
        "Splits regions at the given keys. Each key becomes the start key of a new region.",
        "With --region and no keys: splits that region in the middle of its data."
      })
  int split(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Mixin WaitOptions wait,
      @Parameters(arity = "0..*", paramLabel = "KEY", description = "Split keys.")
          List<String> keys,
      @Option(
              names = "--region",
              paramLabel = "REGION",
              defaultValue = "0",
              description = "Region to split in the middle of its data, instead of split keys.")
          long region,
      @Option(
              names = "--scatter",
              description =
                  "Spread the new regions over all stores, for example before a bulk load.")
          boolean scatter) {
    List<Bytes> splitKeys =
        keys == null ? List.of() : keys.stream().map(cluster::bytes).toList();
    if (splitKeys.isEmpty() == (region == 0)) {
      throw new ParameterException(spec.commandLine(), "set either keys or --region");
    }
    return operators(
        cluster,
        output,
        wait,
        pd -> splitKeys.isEmpty()
            ? pd.admin().split(new RegionId(region), scatter)
            : pd.admin().split(splitKeys, scatter));
  }

  @Command(
      name = "merge",
      description = {
        "Merges the region into its left neighbour, or the second region into the first.",
        "If their replicas are on different stores, those of the left region are moved first."
      })
  int merge(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Mixin WaitOptions wait,
      @Parameters(
              arity = "1..2",
              paramLabel = "REGION",
              description = "The right region, or the left and the right region.")
          List<Long> regions) {
    RegionId last = new RegionId(regions.get(regions.size() - 1));
    Optional<RegionId> left =
        regions.size() == 2 ? Optional.of(new RegionId(regions.get(0))) : Optional.empty();
    return operators(cluster, output, wait, pd -> pd.admin().merge(left, last));
  }

  @Command(
      name = "transfer-leader",
      description = "Transfers the region's leadership to its replica on another store.")
  int transferLeader(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Mixin WaitOptions wait,
      @Parameters(index = "0", paramLabel = "REGION", description = "Region id.") long region,
      @Parameters(
              index = "1",
              paramLabel = "STORE",
              description = "Store of the new leader: its id, or the name of its server.")
          String store) {
    return operators(
        cluster,
        output,
        wait,
        pd -> pd.admin().transferLeader(new RegionId(region), StoreArguments.find(pd, store)));
  }

  @Command(
      name = "move-peer",
      description = {
        "Moves one replica of the region to another store.",
        "A learner is added there, catches up and is promoted to voter. Then the old replica is removed."
      })
  int movePeer(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Mixin WaitOptions wait,
      @Parameters(index = "0", paramLabel = "REGION", description = "Region id.") long region,
      @Parameters(
              index = "1",
              paramLabel = "FROM",
              description = "Store that holds the replica: its id, or the name of its server.")
          String from,
      @Parameters(index = "2", paramLabel = "TO", description = "Store to move it to.") String to) {
    return operators(
        cluster,
        output,
        wait,
        pd -> pd.admin()
            .movePeer(
                new RegionId(region), StoreArguments.find(pd, from), StoreArguments.find(pd, to)));
  }

  @Command(
      name = "why",
      description = {
        "Prints for each scheduler which operator it would create for the region, or why none.",
        "The output comes from the same code that schedules operators."
      })
  int why(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "REGION", description = "Region id.") long region) {
    return Explanation.print(cluster, output, pd -> pd.admin().why(new RegionId(region)));
  }

  @Command(
      name = "check",
      description = {
        "Starts a consistency check: all replicas of a region compute a checksum of their data at the same log index.",
        "A replica that differs from its leader stops and is reported as down.",
        "With --wait: prints the result of each region, and exits with 1 unless every replica has compared its data and found no difference."
      })
  int check(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(
              arity = "0..*",
              paramLabel = "REGION",
              description = "Region ids. Default: all regions.")
          List<Long> regions,
      @Option(
              names = "--revision",
              paramLabel = "N",
              defaultValue = "0",
              description = "Lowest revision to check. Default: the compacted revision.")
          long revision,
      @Option(names = "--wait", description = "Wait for the results, for up to --timeout.")
          boolean wait) {
    List<RegionId> ids = new ArrayList<>();
    if (regions != null) {
      regions.forEach(id -> ids.add(new RegionId(id)));
    }
    return wait
        ? checkAndWait(cluster, output, ids, revision)
        : orderChecks(cluster, output, ids, revision);
  }

  private static int checkAndWait(
      ClientOptions cluster, Output output, List<RegionId> ids, long revision) {
    ConsistencyCheckLoop.Results reported = cluster.withPlacement(
        pd -> ConsistencyCheckLoop.begin(pd).run(ids, revision, cluster.timeout()));
    RegionTable table = new RegionTable(cluster, List.of());
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("regions", reported.regions().stream().map(table::json).toList());
    json.put("silent", reported.silent());
    output.print(json, out -> {
      table.printChecks(out, reported.regions());
      if (!reported.silent().isEmpty()) {
        out.println("no result within " + cluster.timeout().toSeconds() + " s: " + reported.silent()
            + "; a large region needs a longer --timeout");
      }
    });
    return reported.passed() ? ExitCode.OK : ExitCode.NO;
  }

  private static int orderChecks(
      ClientOptions cluster, Output output, List<RegionId> ids, long revision) {
    CheckRegionsResponse ordered =
        cluster.withPlacement(pd -> pd.admin().check(ids, revision).join());
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("ordered", List.copyOf(ordered.getRegionIdsList()));
    json.put("leaderless", List.copyOf(ordered.getLeaderlessList()));
    json.put("revision", ordered.getRevision());
    output.print(
        json,
        out -> out.println(ordered.getRegionIdsCount()
            + " regions started a consistency check from revision " + ordered.getRevision() + "; "
            + ordered.getLeaderlessCount() + " have no known leader"));
    return ordered.getLeaderlessCount() == 0 ? ExitCode.OK : ExitCode.NO;
  }

  private int operators(
      ClientOptions cluster,
      Output output,
      WaitOptions wait,
      Function<PlacementClient, CompletableFuture<List<OperatorStatus>>> order) {
    List<OperatorStatus> operators = OperatorTable.print(cluster, output, pd -> {
      List<OperatorStatus> ordered = StoreArguments.awaitChange(pd, () -> order.apply(pd));
      cluster.markWritten("the operators were created: see 'quorate operator list'");
      return wait.wanted()
          ? new WaitLoop(pd, spec.commandLine().getErr(), wait.timeout()).operators(ordered)
          : ordered;
    });
    boolean done = operators.stream()
        .allMatch(operator -> operator.getState() == OperatorStatus.State.SUCCESS);
    return wait.wanted() && !done ? ExitCode.NO : ExitCode.OK;
  }
}
