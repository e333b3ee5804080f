package io.quorate.soak.command;

import io.quorate.cli.local.ClusterLayout;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.local.LocalMachines;
import io.quorate.soak.member.OperatorSoakLoop;
import io.quorate.soak.round.Findings;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The soak test with an operator who changes the servers. Filled in by picocli. */
final class OperatorOptions {
  @Option(
      names = "--operator",
      description =
          "With --servers: instead of the faults, restarts, replaces, moves, adds and removes three servers with etcd's member API, and kills further ones whenever their health allows it. Needs an empty --dir.")
  private boolean enabled;

  @Option(
      names = "--upgrade-from",
      paramLabel = "LAUNCHER",
      description =
          "With --operator: begins with this older version, and first upgrades one server at a time. No put may fail meanwhile.")
  private @Nullable Path oldLauncher;

  @Option(
      names = "--max-pause",
      paramLabel = "TIME",
      defaultValue = "5s",
      description =
          "With --operator: longest time in which a region may acknowledge no put. A closed peer port may take 6 s more. Default: ${DEFAULT-VALUE}.")
  private Duration pauseMax = Duration.ZERO;

  @Option(
      names = "--mistakes",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "With --operator: how many of 13 mistakes it makes in each round, such as a wrong token, an old disk or a closed port. Default: ${DEFAULT-VALUE}.")
  private int mistakes;

  boolean isEnabled() {
    return enabled;
  }

  /** Returns the exit code. */
  int run(SoakOptions soak, int basePort, int rounds, PrintWriter out) {
    LoadKeys keys = new LoadKeys(soak.regions(), 1);
    ClusterLayout layout = soak.layout(3, basePort, keys.splitKeys());
    if (!layout.servers() || layout.stores() != 3) {
      throw new IllegalArgumentException(
          "--operator begins with three servers: add --servers, and omit --stores");
    }
    try (LocalMachines machines =
            new LocalMachines(soak.directory(), layout, Optional.ofNullable(oldLauncher));
        OperatorSoakLoop loop = new OperatorSoakLoop(
            machines,
            keys,
            new OperatorSoakLoop.Limits(
                soak.down(), soak.recovery(), pauseMax, Math.max(0, mistakes)))) {
      SoakRunner.Cluster cluster = new SoakRunner.Cluster(
          () -> loop.start(oldLauncher != null), loop::addresses, loop::stop);
      return soak.runner(cluster, "operator-results.jsonl", rounds, out).run(() -> seed -> {
        Findings findings = loop.round(seed);
        return new SoakRunner.Result(
            "seed " + seed + ": " + findings.counts(), findings.toJson(), findings.violations());
      });
    }
  }
}
