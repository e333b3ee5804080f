package io.quorate.lab.servers;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.Schedule;
import io.quorate.bench.setup.ScratchDirectory;
import io.quorate.soak.time.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate bench cold}: compares the first minutes of two builds, which run at the same time.
 */
@Command(
    name = "cold",
    description = {
      "Compares this build with an older one in a new cluster, and after a rolling restart.",
      "Both run at the same time, with gets and conditional updates by etcd's API. A failed request ends the command."
    },
    mixinStandardHelpOptions = true)
public final class ColdCommand implements Callable<Integer> {
  private static final int CLIENTS = 64;
  private static final int MAX_IN_FLIGHT = 4096;

  @Mixin
  private ServerOptions options = new ServerOptions();

  @Option(
      names = "--old",
      required = true,
      paramLabel = "FILE",
      description = "bin/quorate of the older build.")
  private String oldLauncher = "";

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "Time of the full load on the new clusters. Half of it follows the restarts. Default: 120.")
  private int seconds = 120;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Operations per second on each cluster after the restarts. Default: 150.")
  private int rate = 150;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (ScratchDirectory scratch =
            new ScratchDirectory(Files.createTempDirectory("quorate-cold"));
        RestartedCluster older = new RestartedCluster(
            scratch.path().resolve("old"), options.basePort(), options.program(oldLauncher));
        RestartedCluster newer = new RestartedCluster(
            scratch.path().resolve("new"), options.basePort() + 10, options.program())) {
      older.start();
      newer.start();
      List<RestartedCluster> both = List.of(older, newer);
      System.out.println("| figure | old | new | new ÷ old |\n|---|---|---|---|");
      List<LoadGenerator> full = both.stream()
          .map(each ->
              new LoadGenerator(CLIENTS).startClients(random -> each.send(random.nextLong())))
          .toList();
      print(
          "operations per second in the first " + seconds + " s",
          measure(full, seconds).stream().map(each -> (double) each.getTotalCount() / seconds));
      for (int server = 0; server < ServerProcesses.INITIAL; server++) {
        // The builds take turns in being first, which gives more time to warm up.
        both.get(server % 2).restart(server);
        both.get(1 - server % 2).restart(server);
      }
      print(
          "median of the seconds from a restart until ready",
          both.stream().map(RestartedCluster::restartSeconds));
      both.forEach(RestartedCluster::reconnect);
      List<LoadGenerator> light = both.stream()
          .map(each -> new LoadGenerator(MAX_IN_FLIGHT).start(Schedule.atRate(rate), each::send))
          .toList();
      List<Histogram> latencies = measure(light, seconds / 2);
      for (int percentile : List.of(50, 99)) {
        print(
            "p" + percentile + " in the " + seconds / 2 + " s after the restarts, ms",
            latencies.stream().map(each -> each.getValueAtPercentile(percentile) / 1e6));
      }
      return 0;
    }
  }

  private static List<Histogram> measure(List<LoadGenerator> loads, int seconds)
      throws InterruptedException {
    Waits.pause(Duration.ofSeconds(seconds));
    List<Histogram> latencies = loads.stream().map(LoadGenerator::interval).toList();
    for (LoadGenerator load : loads) {
      load.stop();
      load.requireNoFailure();
    }
    return latencies;
  }

  private static void print(String figure, Stream<Double> oldAndNew) {
    List<Double> values = oldAndNew.toList();
    GrowthRun.print(
        figure, "%.1f | %.1f | %.2f", values.get(0), values.get(1), values.get(1) / values.get(0));
  }
}
