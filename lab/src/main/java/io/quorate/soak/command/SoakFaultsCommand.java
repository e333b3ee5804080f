package io.quorate.soak.command;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.local.LocalClusterHost;
import io.quorate.soak.outage.OutageReport;
import io.quorate.soak.outage.OutageSoakLoop;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code quorate soak-faults}, which {@code bench/soak-faults} starts in a network namespace.
 * Blocks the main thread.
 */
@Command(
    name = "soak-faults",
    hidden = true,
    sortOptions = false,
    description = {
      "Loads a local cluster while connections are silenced and disks are full, and checks the results of the clients.",
      "Run it with bench/soak-faults, which starts it in separate namespaces where each store has a small disk."
    })
public final class SoakFaultsCommand implements Callable<Integer> {
  /**
   * Set by bench/soak-faults. Without it, the test would drop packets of the machine's own network.
   */
  private static final String NAMESPACE = "QUORATE_SOAK_NAMESPACE";

  private static final int STORES = 4;
  private static final int PDS = 3;
  private static final int KEYS_PER_REGION = 1;
  private static final int DISK_SECONDS = 30;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description =
          "Directory of the cluster. DIR/store-1 to DIR/store-4 must be separate file systems.")
  private Path directory = Path.of("");

  @Option(
      names = "--minutes",
      paramLabel = "M",
      defaultValue = "10",
      description = "Duration in minutes, 1 to 240. Default: ${DEFAULT-VALUE}.")
  private int minutes;

  @Option(
      names = "--seed",
      paramLabel = "S",
      defaultValue = "1",
      description =
          "Random seed that selects the connections and disks. Default: ${DEFAULT-VALUE}.")
  private long seed;

  @Option(
      names = "--regions",
      paramLabel = "N",
      defaultValue = "8",
      description = "Initial number of regions. Default: ${DEFAULT-VALUE}.")
  private int regions;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "300000",
      description = "Number of keys in the large ranges. Default: ${DEFAULT-VALUE}.")
  private int largeKeys;

  @Option(
      names = "--readers",
      paramLabel = "N",
      defaultValue = "2",
      description = "Number of clients that read all keys in one range. Default: ${DEFAULT-VALUE}.")
  private int readers;

  @Option(
      names = "--watchers",
      paramLabel = "N",
      defaultValue = "50",
      description =
          "Number of watches over all keys whose events are never read. Default: ${DEFAULT-VALUE}.")
  private int watchers;

  @Option(
      names = "--storm-pause",
      paramLabel = "TIME",
      defaultValue = "5s",
      description = "Time between two bursts of 32 puts of 1 MB. Default: ${DEFAULT-VALUE}.")
  private Duration stormPause = Duration.ZERO;

  @Option(
      names = "--silence-pause",
      paramLabel = "TIME",
      defaultValue = "8s",
      description = "Time between two connections that become silent. Default: ${DEFAULT-VALUE}.")
  private Duration silencePause = Duration.ZERO;

  @Option(names = "--set", paramLabel = "NAME=VALUE", description = "See 'cluster start'.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--base-port",
      paramLabel = "P",
      defaultValue = "25000",
      description = "See 'cluster start'. Default: ${DEFAULT-VALUE}.")
  private int basePort;

  @Override
  public Integer call() {
    if (System.getenv(NAMESPACE) == null) {
      throw new ParameterException(
          spec.commandLine(),
          "start this command with bench/soak-faults, which prepares its network and disks");
    }
    if (minutes < 1 || minutes > 240) {
      throw new ParameterException(spec.commandLine(), "--minutes must be 1 to 240");
    }
    PrintWriter out = spec.commandLine().getOut();
    LoadKeys keys = new LoadKeys(regions, KEYS_PER_REGION);
    Map<String, String> all = new LinkedHashMap<>(Map.of(
        "store.memory", "1GiB", "pd.memory", "384MiB", "pd.auto-compaction-retention", "30s"));
    all.putAll(settings);
    LocalClusterHost cluster =
        LocalClusterHost.at(directory, STORES, PDS, basePort, keys.splitKeys(), all);
    SoakRunner.Plan oneRound =
        new SoakRunner.Plan(seed, Duration.ZERO, 1, 0, Duration.ofMinutes(1));
    return new SoakRunner(
            SoakRunner.Cluster.of(cluster),
            directory.resolve("soak-faults-results.jsonl"),
            oneRound,
            out)
        .run(() -> first -> round(cluster, keys, out));
  }

  private SoakRunner.Result round(LocalClusterHost cluster, LoadKeys keys, PrintWriter out) {
    OutageSoakLoop.Target target = new OutageSoakLoop.Target(
        cluster,
        cluster.allRunning(),
        cluster.serverPorts(),
        cluster.stores().stream()
            .collect(Collectors.toMap(Function.identity(), cluster::dataDirectory)));
    OutageSoakLoop.Pace pace = new OutageSoakLoop.Pace(
        Duration.ofMinutes(minutes),
        largeKeys,
        readers,
        watchers,
        stormPause,
        silencePause,
        silencePause.multipliedBy(3),
        Duration.ofSeconds(DISK_SECONDS));
    OutageReport report = new OutageSoakLoop(target, keys, pace, event -> {
          out.println(event);
          out.flush();
        })
        .run(seed);
    String line = new ObjectMapper().valueToTree(report.toJson()).toString();
    return new SoakRunner.Result(line, report.toJson(), report.violations());
  }
}
