package io.quorate.soak.command;

import io.quorate.soak.LivenessSoakLoop;
import io.quorate.soak.SoakLoop;
import io.quorate.soak.fault.Tolerance;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.local.LocalClusterHost;
import io.quorate.soak.round.Findings;
import java.util.List;
import java.util.function.LongFunction;
import picocli.CommandLine.Option;

/** The soak test whose failed stores do not return before the check. Filled in by picocli. */
final class LivenessOptions {
  @Option(
      names = "--liveness",
      description =
          "Instead of the faults, kills as many stores as the cluster tolerates during splits, merges and moves, and starts all others. Every key must be written and read within --recovery before they return.")
  private boolean enabled;

  @Option(
      names = "--zones",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "With --liveness: spreads the stores of a new cluster over this many zones, of which one fails. Default: 0, no zones.")
  private int zones;

  boolean isEnabled() {
    return enabled;
  }

  /** Prepares the cluster before its start, and returns what it tolerates. */
  Tolerance prepare(LocalClusterHost cluster) {
    int count = (cluster.smallestGroup() - 1) / 2;
    return zones > 0
        ? new Tolerance(cluster.useZones(zones), Math.min(1, count))
        : new Tolerance(cluster.stores().stream().map(List::of).toList(), count);
  }

  static LongFunction<SoakRunner.Result> rounds(
      LocalClusterHost cluster,
      Tolerance tolerance,
      LoadKeys keys,
      SoakLoop.Pace pace,
      long firstValue) {
    LivenessSoakLoop loop = new LivenessSoakLoop(cluster, tolerance, keys, pace, firstValue);
    return seed -> {
      Findings found = loop.round(seed);
      return new SoakRunner.Result(
          "seed " + seed + ": " + found.counts(), found.toJson(), found.violations());
    };
  }
}
