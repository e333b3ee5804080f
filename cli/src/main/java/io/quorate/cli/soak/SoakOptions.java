package io.quorate.cli.soak;

import io.quorate.cli.local.ClusterLayout;
import io.quorate.cli.local.LocalClusterHost;
import io.quorate.cli.server.ClusterShape;
import io.quorate.soak.load.NamespaceLoad;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** Options of all soak tests: the cluster, the duration, and the faults' timing. Filled in by picocli. */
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

  Path directory() {
    return directory;
  }

  Duration duration() {
    return Duration.ofMinutes(minutes);
  }

  /** Returns the seed of the first round. */
  long firstSeed() {
    return seed == 0 ? System.currentTimeMillis() : seed;
  }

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
    return LocalClusterHost.at(
        directory,
        new ClusterLayout(
            stores,
            pds,
            basePort,
            stores,
            new ClusterShape(splitKeys, 0, "user", 3),
            settings,
            servers));
  }

  /**
   * Starts the cluster, and runs rounds until the time is over. Stops the cluster unless an invariant is violated.
   *
   * @param test creates the function that runs the round of a seed and returns its violations
   * @return whether no invariant was violated
   */
  boolean run(
      LocalClusterHost cluster,
      int rounds,
      PrintWriter out,
      Supplier<LongFunction<List<String>>> test) {
    cluster.start();
    LongFunction<List<String>> round = test.get();
    long end = System.nanoTime() + duration().toNanos();
    long first = firstSeed();
    List<String> violations = new ArrayList<>();
    NamespaceLoad tenants =
        new NamespaceLoad(cluster.pdAddresses(), namespaces, recovery.multipliedBy(2));
    try (tenants) {
      int done = 0;
      do {
        violations.addAll(round.apply(first + done++));
        out.flush();
      } while (violations.isEmpty()
          && tenants.violations().isEmpty()
          && done < rounds
          && System.nanoTime() - end < 0);
    }
    violations.addAll(tenants.violations());
    if (namespaces > 0) {
      out.println("namespaces: " + tenants.counts());
      if (!tenants.counts().containsKey("turns")) {
        violations.add("no namespace was used");
      }
    }
    violations.forEach(out::println);
    if (violations.isEmpty()) {
      cluster.stop();
    } else {
      out.println("invariant violated; the cluster in " + directory + " is still running");
    }
    return violations.isEmpty();
  }
}
