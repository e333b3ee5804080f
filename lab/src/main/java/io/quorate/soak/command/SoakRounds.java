package io.quorate.soak.command;

import io.quorate.soak.fault.Processes;
import io.quorate.soak.load.Change;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.local.LocalClusterHost;
import io.quorate.soak.round.Findings;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Options of the soak tests of watches and leases. Filled in by picocli. */
final class SoakRounds {
  private static final int KEYS_PER_REGION = 16;
  private static final int REPLICAS = 3;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin
  private SoakOptions soak = new SoakOptions();

  @Option(
      names = "--faults",
      paramLabel = "N",
      defaultValue = "2",
      description = "Number of faults per round. Default: ${DEFAULT-VALUE}.")
  private int faults;

  @Option(
      names = "--change-kinds",
      paramLabel = "KIND",
      split = ",",
      description =
          "Changes of regions, one after another: SPLIT, MERGE, TRANSFER, MOVE. A change listed twice is chosen twice as often."
              + " Default: SPLIT,MERGE,TRANSFER, and MOVE if there are more than three stores; NONE for none.")
  private List<String> changeKinds = List.of();

  @Option(
      names = "--pds",
      paramLabel = "N",
      defaultValue = "1",
      description = "Placement drivers. Default: ${DEFAULT-VALUE}.")
  private int pds;

  @Option(
      names = "--base-port",
      paramLabel = "P",
      defaultValue = "28479",
      description = "See 'cluster start'. Default: ${DEFAULT-VALUE}.")
  private int basePort;

  LoadKeys keys() {
    return new LoadKeys(soak.regions(), KEYS_PER_REGION);
  }

  int faults() {
    return faults;
  }

  List<Change> changes() {
    if (changeKinds.equals(List.of("NONE"))) {
      return List.of();
    }
    if (!changeKinds.isEmpty()) {
      return changeKinds.stream().map(SoakRounds::kind).toList();
    }
    return soak.stores() > REPLICAS
        ? List.of(Change.values())
        : List.of(Change.SPLIT, Change.MERGE, Change.TRANSFER);
  }

  private static Change kind(String name) {
    return Arrays.stream(Change.values())
        .filter(each -> each.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("--change-kinds does not support '" + name
            + "': use any of " + Arrays.toString(Change.values()) + ", or NONE alone"));
  }

  Duration down() {
    return soak.down();
  }

  Duration recovery() {
    return soak.recovery();
  }

  /**
   * Runs rounds until the time is over or an invariant is violated.
   *
   * @param file name of the result file in the cluster's directory
   * @param test creates the function that runs one round with a seed
   */
  int run(String file, Function<Processes, LongFunction<Findings>> test) {
    LocalClusterHost cluster = soak.cluster(pds, basePort, keys().splitKeys());
    return soak.runner(cluster, file, Integer.MAX_VALUE, spec.commandLine().getOut())
        .run(() -> {
          LongFunction<Findings> round = test.apply(cluster);
          return seed -> {
            Findings found = round.apply(seed);
            return new SoakRunner.Result(
                "seed " + seed + ": " + found.counts(), found.toJson(), found.violations());
          };
        });
  }
}
