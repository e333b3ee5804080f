package io.quorate.lab.watch;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.ProcessCost;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate bench catch-up}: compares a watch that starts in the past with a read of the whole
 * range. The main thread waits.
 */
@Command(
    name = "catch-up",
    description = {
      "Overwrites keys, watches 1%% and then 100%% of them from a revision before the first overwrite, and reads all as a range.",
      "Prints time, events, and the reads and CPU time of the servers. The cluster's retention must be longer than the run."
    },
    mixinStandardHelpOptions = true)
public final class CatchUpCommand implements Callable<Integer> {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PREFIX = "bench-catch-up/";
  private static final int PART = 100;

  @Mixin
  private ConnectionOptions target = new ConnectionOptions();

  @Option(names = "--keys", defaultValue = "100000", description = "Default ${DEFAULT-VALUE}.")
  int keys;

  @Option(
      names = "--revisions",
      defaultValue = "1000000",
      description = "Puts after the watched revision (default ${DEFAULT-VALUE}).")
  long revisions;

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
      names = "--repeat",
      defaultValue = "3",
      description = "Repetitions of each measurement (default ${DEFAULT-VALUE}).")
  int repeat;

  @Option(
      names = "--pids",
      split = ",",
      description =
          "Ids of the server processes whose disk reads and CPU time are measured (Linux).")
  List<Long> pids = List.of();

  @Override
  public Integer call() throws InterruptedException {
    try (QuorateClient client = target.open()) {
      long first = client.snapshot().join().revision() + 1;
      overwrite(client);
      long last = client.snapshot().join().revision();
      KeyRange all = KeyRange.prefix(Bytes.utf8(PREFIX));
      // Keys contain their number with a fixed width, so the first 1 % of them is contiguous.
      KeyRange part = KeyRange.of(key(0), key(keys / PART));
      for (int i = 0; i < repeat; i++) {
        watch(client, "watch 1 %", part, first, last);
        watch(client, "watch all", all, first, last);
        range(client, "range all", all, RangeOptions.DEFAULT);
        range(client, "range all, old", all, RangeOptions.DEFAULT.at((first + last) / 2));
      }
    }
    return 0;
  }

  private static Bytes key(int number) {
    return Bytes.utf8(String.format(Locale.ROOT, "%s%08d", PREFIX, number));
  }

  private void overwrite(QuorateClient client) throws InterruptedException {
    Random random = new Random(1);
    byte[] noise = new byte[valueBytes];
    LoadGenerator load = new LoadGenerator(inFlight).sendAll(revisions, number -> {
      random.nextBytes(noise);
      return client.put(
          key(number < keys ? (int) number : random.nextInt(keys)), Bytes.copyOf(noise));
    });
    System.out.println(JSON.createObjectNode()
        .put("phase", "overwrite")
        .put("puts", revisions)
        .put("errors", load.errors()));
  }

  private void watch(QuorateClient client, String phase, KeyRange range, long first, long last)
      throws InterruptedException {
    CountDownLatch there = new CountDownLatch(1);
    AtomicLong events = new AtomicLong();
    Meter meter = new Meter();
    try (Watch watch = client.watch(range, WatchOptions.DEFAULT.from(first), update -> {
      events.addAndGet(update.events().size());
      if (update.revision() >= last) {
        there.countDown();
      }
    })) {
      watch.requestProgress();
      there.await();
    }
    meter.print(phase, events.get());
  }

  private void range(QuorateClient client, String phase, KeyRange range, RangeOptions options) {
    Meter meter = new Meter();
    long found = client.range(range, options).join().kvs().size();
    meter.print(phase, found);
  }

  /** Measures from its creation on. */
  private final class Meter {
    private final long startedAt = System.nanoTime();
    private final ProcessCost before = ProcessCost.of(pids);
    private final long readBefore = readBytes();

    void print(String phase, long items) {
      ObjectNode line = JSON.createObjectNode();
      line.put("phase", phase).put("items", items);
      line.put("ms", (System.nanoTime() - startedAt) / 1_000_000);
      line.put("serverCpuMs", ProcessCost.of(pids).since(before).cpuMillis());
      line.put("serverReadBytes", readBytes() - readBefore);
      System.out.println(line);
    }
  }

  /**
   * Returns the bytes that the servers have read from the system, including the page cache and the
   * network.
   */
  private long readBytes() {
    long read = 0;
    for (long pid : pids) {
      try {
        for (String line : Files.readAllLines(Path.of("/proc", Long.toString(pid), "io"))) {
          if (line.startsWith("rchar: ")) {
            read += Long.parseLong(line.substring("rchar: ".length()));
          }
        }
      } catch (NoSuchFileException missing) {
        // The process has ended.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return read;
  }
}
