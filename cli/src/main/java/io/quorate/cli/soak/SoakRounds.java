package io.quorate.cli.soak;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.local.LocalClusterHost;
import io.quorate.soak.fault.Processes;
import io.quorate.soak.load.Change;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.watch.WatchSoakLoop;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Runs the rounds of a soak test on a local cluster. The results are stored in a file, so later runs continue the
 * totals. Filled in by picocli.
 */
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
  int run(String file, Function<Processes, LongFunction<WatchSoakLoop.Report>> test) {
    PrintWriter out = spec.commandLine().getOut();
    LocalClusterHost cluster = soak.cluster(pds, basePort, keys().splitKeys());
    SoakResults results = new SoakResults(soak.directory().resolve(file));
    boolean passed = soak.run(cluster, Integer.MAX_VALUE, out, () -> {
      LongFunction<WatchSoakLoop.Report> round = test.apply(cluster);
      return seed -> {
        WatchSoakLoop.Report report = round.apply(seed);
        append(results, seed, report);
        out.println("seed " + seed + ": " + report.counts());
        return report.violations();
      };
    });
    if (!passed) {
      return ExitCode.NO;
    }
    out.println("total: " + sums(results));
    return ExitCode.OK;
  }

  private static void append(SoakResults results, long seed, WatchSoakLoop.Report report) {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("seed", seed);
    line.putAll(report.counts());
    line.put("violations", report.violations());
    results.append(line);
  }

  /** Returns the totals over all rounds in the file. For values named {@code latest_…} it returns the maximum. */
  private static Map<String, Long> sums(SoakResults results) {
    Map<String, Long> sums = new TreeMap<>();
    results.rounds().forEach(round -> add(round, sums));
    return sums;
  }

  private static void add(JsonNode line, Map<String, Long> sums) {
    sums.merge("rounds", 1L, Long::sum);
    sums.merge("violations", (long) line.path("violations").size(), Long::sum);
    line.properties().stream()
        .filter(field -> field.getValue().isNumber() && !field.getKey().equals("seed"))
        .forEach(field -> sums.merge(
            field.getKey(),
            field.getValue().asLong(),
            field.getKey().startsWith("latest_") ? Math::max : Long::sum));
  }
}
