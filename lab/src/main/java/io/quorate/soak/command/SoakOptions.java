package io.quorate.soak.command;

import io.quorate.cli.local.ClusterLayout;
import io.quorate.cli.server.InitialRegions;
import io.quorate.soak.local.LocalClusterHost;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/**
 * Options of all soak tests: the cluster, the duration, and the faults' timing. Filled in by
 * picocli.
 */
final class SoakOptions {
  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "Directory of the cluster.")
  private Path directory = Path.of("");

  @Option(
      names = "--minutes",
      paramLabel = "M",
      defaultValue = "5",
      description = "Total duration. The current round is completed. Default: ${DEFAULT-VALUE}.")
  private int minutes;

  @Option(
      names = "--seed",
      paramLabel = "S",
      defaultValue = "0",
      description =
          "Random seed of the first round. Each further round adds 1. Default: 0, which uses the current time.")
  private long seed;

  @Option(
      names = "--stores",
      paramLabel = "N",
      defaultValue = "3",
      description = "Stores. Default: ${DEFAULT-VALUE}.")
  private int stores;

  @Option(
      names = "--regions",
      paramLabel = "N",
      defaultValue = "8",
      description = "Regions. Default: ${DEFAULT-VALUE}.")
  private int regions;

  @Option(
      names = "--down",
      paramLabel = "TIME",
      defaultValue = "2500ms",
      description =
          "Duration of a fault. It must exceed the election timeout. Default: ${DEFAULT-VALUE}.")
  private Duration down = Duration.ZERO;

  @Option(
      names = "--recovery",
      paramLabel = "TIME",
      defaultValue = "60s",
      description =
          "Maximum recovery time after a fault. Increase it on a busy machine. Default: ${DEFAULT-VALUE}.")
  private Duration recovery = Duration.ZERO;

  @Option(names = "--set", paramLabel = "NAME=VALUE", description = "See 'cluster start'.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(names = "--servers", description = "See 'cluster start'.")
  private boolean servers;

  @Option(
      names = "--namespaces",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Also runs this many namespaces with equal keys and lease ids, which are split, merged, dropped and created again. Default: 0.")
  private int namespaces;

  int stores() {
    return stores;
  }

  int regions() {
    return regions;
  }

  Duration down() {
    return down;
  }

  Duration recovery() {
    return recovery;
  }

  LocalClusterHost cluster(int pds, int basePort, List<String> splitKeys) {
    return LocalClusterHost.at(directory, layout(pds, basePort, splitKeys));
  }

  ClusterLayout layout(int pds, int basePort, List<String> splitKeys) {
    return new ClusterLayout(
        stores,
        pds,
        basePort,
        stores,
        new InitialRegions(splitKeys, 0, "user", 3),
        settings,
        servers);
  }

  Path directory() {
    return directory;
  }

  /**
   * Returns the runner of a test whose results go to the file of this name in the cluster's
   * directory.
   */
  SoakRunner runner(LocalClusterHost cluster, String file, int rounds, PrintWriter out) {
    return runner(SoakRunner.Cluster.of(cluster), file, rounds, out);
  }

  SoakRunner runner(SoakRunner.Cluster cluster, String file, int rounds, PrintWriter out) {
    return new SoakRunner(
        cluster,
        directory.resolve(file),
        new SoakRunner.Plan(
            seed == 0 ? System.currentTimeMillis() : seed,
            Duration.ofMinutes(minutes),
            rounds,
            namespaces,
            recovery.multipliedBy(2)),
        out);
  }
}
