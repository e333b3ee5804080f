package io.quorate.lab.servers;

import static io.quorate.lab.servers.GrowthRun.print;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.Schedule;
import io.quorate.bench.setup.ScratchDirectory;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import io.quorate.soak.time.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate bench growth}: measures how a loaded cluster takes a server in, and gives it up.
 */
@Command(
    name = "growth",
    description = {
      "Loads three servers, adds a fourth under a light load, drains it, and checks every key.",
      "The defaults need 45 GB in the temporary directory. Exits with 1 if a request has failed."
    },
    mixinStandardHelpOptions = true)
public final class GrowthCommand implements Callable<Integer> {
  private static final int MAX_IN_FLIGHT = 1000;
  private static final int LOAD_BYTES_IN_FLIGHT = 1 << 20;
  private static final int QUIET_SECONDS = 60;

  /** PD lists a new region shortly after its split. */
  private static final int SPLIT_MARGIN_SECONDS = 2;

  @Mixin
  private ServerOptions options = new ServerOptions();

  @Option(names = "--keys", paramLabel = "N", description = "Number of keys. Default: 800000.")
  private int count = 800_000;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      description = "Size of a value. Default: 12000.")
  private int valueBytes = 12_000;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Requests per second of the light load, half of them puts. Default: 100.")
  private int rate = 100;

  @Option(
      names = "--settle",
      paramLabel = "TIME",
      description = "Time from the last move until the disks are measured. Default: 10m.")
  private Duration settle = Duration.ofMinutes(10);

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description = "Draw the disks and the client's latency over time.")
  private @Nullable Path svg;

  @Override
  public Integer call() throws IOException, InterruptedException {
    // With fewer keys, two puts of one key could be in progress.
    if (count < 10 * MAX_IN_FLIGHT || valueBytes < Integer.BYTES || rate < 1) {
      throw new IllegalArgumentException(
          "give at least 10000 keys, 4 bytes and 1 request per second");
    }
    try (ScratchDirectory scratch =
            new ScratchDirectory(Files.createTempDirectory("quorate-growth"));
        ServerProcesses servers = new ServerProcesses(scratch.path(), options.basePort())) {
      servers.enableMetrics();
      servers.startInitial(options.program());
      Properties connection = new Properties();
      connection.setProperty(ConnectionOptions.PD, servers.initialAddresses());
      // A stall must show as latency, and not end the run.
      connection.setProperty("quorate.timeout", "60s");
      try (QuorateClient client = ConnectionOptions.of(connection).open()) {
        System.out.println("| figure | " + count + " values of " + valueBytes + " B |\n|---|---|");
        CheckedKeys keys = new CheckedKeys(client, count, valueBytes);
        load(client, keys);
        long failed = growAndDrain(servers, client, keys);
        keys.checkAll();
        print("keys checked; failed requests", "%d; %d", count, failed);
        return failed == 0 ? 0 : 1;
      }
    }
  }

  private void load(QuorateClient client, CheckedKeys keys) throws InterruptedException {
    long start = System.nanoTime();
    LoadGenerator load = new LoadGenerator(
            Math.min(MAX_IN_FLIGHT, 1 + LOAD_BYTES_IN_FLIGHT / valueBytes))
        .start(Schedule.UNPACED.limit(count), keys::put);
    List<Long> longest = new ArrayList<>();
    List<Integer> regions = new ArrayList<>();
    do {
      Waits.pause(Duration.ofSeconds(1));
      load.requireNoFailure();
      longest.add(load.interval().getMaxValue());
      regions.add(client.placement().listRegions().join().size());
    } while (load.successes() < count);
    load.stop();
    int last = regions.size() - 1;
    print(
        "time of the load; regions",
        "%.0f s; %d",
        (System.nanoTime() - start) / 1e9,
        regions.get(last));
    IntStream.rangeClosed(0, last)
        .boxed()
        .collect(Collectors.groupingBy(
            second -> regions.get(Math.max(0, second - SPLIT_MARGIN_SECONDS))
                < regions.get(Math.min(last, second + SPLIT_MARGIN_SECONDS)),
            Collectors.summarizingLong(longest::get)))
        .forEach((split, nanos) -> print(
            "longest put of the load " + (split ? "at a split" : "at other times"),
            "%.2f s",
            nanos.getMax() / 1e9));
  }

  /** Returns the number of failed requests. */
  private long growAndDrain(ServerProcesses servers, QuorateClient client, CheckedKeys keys)
      throws IOException, InterruptedException {
    LoadGenerator light = new LoadGenerator(MAX_IN_FLIGHT)
        .start(
            Schedule.atRate(rate),
            number -> number % 2 == 0 ? keys.get(number) : keys.put(count + number / 2));
    GrowthRecorder recorder = new GrowthRecorder(servers, light);
    try {
      recorder.recordUntil(QUIET_SECONDS);
      GrowthRun run = new GrowthRun(servers, client.placement(), keys, recorder);
      run.grow(options.program(), settle);
      run.drain();
    } finally {
      light.stop();
      if (svg != null) {
        Files.writeString(svg, recorder.picture());
      }
    }
    return light.errors();
  }
}
