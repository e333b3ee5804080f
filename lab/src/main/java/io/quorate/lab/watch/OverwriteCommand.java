package io.quorate.lab.watch;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.generator.LoadGenerator;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate bench overwrite}: overwrites a few keys repeatedly, measures the disk usage of
 * their history, and checks that retained revisions do not change. The main thread sends the puts.
 */
@Command(
    name = "overwrite",
    description = {
      "Overwrites random keys, and regularly prints throughput, latency, the longest time without a response and the disk usage.",
      "Also reads old revisions repeatedly: retained revisions must not change, and compacted revisions must always be rejected.",
      "Start the cluster with a short retention to test compaction (cluster start --auto-compaction-retention 60s).",
      "Exits with 1 if a put failed or an old revision changed."
    },
    mixinStandardHelpOptions = true)
public final class OverwriteCommand implements Callable<Integer> {
  private static final ObjectMapper JSON = new ObjectMapper();

  @Mixin
  private ConnectionOptions target = new ConnectionOptions();

  @Option(names = "--keys", defaultValue = "10000", description = "Default ${DEFAULT-VALUE}.")
  int keys;

  @Option(
      names = "--overwrites",
      defaultValue = "10000000",
      description = "Total number of puts (default ${DEFAULT-VALUE}).")
  long overwrites;

  @Option(
      names = "--value-bytes",
      defaultValue = "256",
      description = "Value size (default ${DEFAULT-VALUE}).")
  int valueBytes;

  @Option(
      names = "--in-flight",
      defaultValue = "256",
      description = "Maximum number of concurrent puts (default ${DEFAULT-VALUE}).")
  int inFlight;

  @Option(
      names = "--every",
      defaultValue = "10",
      description = "Seconds between two lines of output (default ${DEFAULT-VALUE}).")
  long every;

  @Option(
      names = "--dirs",
      split = ",",
      description = "Data directories of the stores whose size is measured, one for each replica.")
  List<Path> dirs = List.of();

  private final long startedAt = System.nanoTime();
  private long longestSilence;
  private long lastResponse = startedAt;

  // Used by the printing thread only.
  private long printedAt = startedAt;
  private long printedDone;

  @Override
  public Integer call() throws InterruptedException {
    LoadGenerator load = new LoadGenerator(inFlight);
    StoreFiles files = new StoreFiles(dirs);
    // Print on a separate thread: measuring the disk usage on the sending thread would look like a
    // pause.
    TaskScheduler printer = new TaskScheduler("disk-use");
    try (QuorateClient client = target.open();
        PastReads past = new PastReads(client, starts(), load::successes)) {
      printer
          .task("measurement of the disk use", () -> print(load, files.use(), past))
          .every(Duration.ofSeconds(every));
      put(load, client);
      printer.close();
      print(load, files.use(), past);
      past.violations().forEach(System.err::println);
      return load.errors() == 0 && past.violations().isEmpty() ? 0 : 1;
    } finally {
      printer.interrupt(Duration.ZERO);
    }
  }

  private List<Bytes> starts() {
    return IntStream.range(0, keys).mapToObj(OverwriteCommand::key).toList();
  }

  private static Bytes key(int number) {
    return Bytes.utf8(String.format(Locale.ROOT, "overwrite/%08d", number));
  }

  private void put(LoadGenerator load, QuorateClient client) throws InterruptedException {
    Random random = new Random(1);
    byte[] noise = new byte[valueBytes];
    load.sendAll(overwrites, number -> {
      random.nextBytes(noise);
      return client.put(key(random.nextInt(keys)), Bytes.copyOf(noise)).thenRun(this::onSuccess);
    });
  }

  private synchronized void onSuccess() {
    long now = System.nanoTime();
    longestSilence = Math.max(longestSilence, now - lastResponse);
    lastResponse = now;
  }

  private synchronized long takeLongestSilence() {
    long silence = longestSilence;
    longestSilence = 0;
    return silence;
  }

  private void print(LoadGenerator load, StoreFiles.Use disk, PastReads past) {
    Histogram part = load.interval();
    long now = System.nanoTime();
    long all = load.successes();
    long versions = keys + all - past.writtenAtCompacted();
    long retained = versions * (key(0).length() + valueBytes) * dirs.size();
    ObjectNode line = JSON.createObjectNode();
    line.put("second", (now - startedAt) / 1_000_000_000)
        .put("done", all)
        .put("errors", load.errors());
    line.put("perSecond", Math.round((all - printedDone) * 1e9 / (now - printedAt)));
    line.put("p50us", part.getValueAtPercentile(50) / 1000);
    line.put("p99us", part.getValueAtPercentile(99) / 1000);
    line.put("maxUs", part.getMaxValue() / 1000);
    line.put("longestSilenceMs", takeLongestSilence() / 1_000_000);
    line.put("retainedBytes", retained).put("dataBytes", disk.data()).put("logBytes", disk.logs());
    line.put("dataPerRetained", Math.round(100.0 * disk.data() / Math.max(1, retained)) / 100.0);
    line.put("pastSame", past.same()).put("pastRefused", past.refusals());
    line.put("pastUnanswered", past.failedReads())
        .put("pastWrong", past.violations().size());
    System.out.println(line);
    printedAt = now;
    printedDone = all;
  }
}
