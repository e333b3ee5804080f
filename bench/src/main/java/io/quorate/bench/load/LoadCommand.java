package io.quorate.bench.load;

import io.quorate.bench.setup.BenchTarget;
import io.quorate.bench.setup.Measurement;
import io.quorate.client.BulkImport;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate bench load}: closed-loop puts or gets of 256-byte values through the Java SDK. */
@Command(
    name = "load",
    description =
        "Closed-loop puts or linearizable gets through the Java SDK, measured like the peers in bench/peers.",
    mixinStandardHelpOptions = true)
public final class LoadCommand implements Callable<Integer> {
  private static final int RANGE_KEYS = 100;

  /** Kind of the requests. */
  enum Operation {
    LOAD,
    IMPORT,
    PUT,
    GET,
    RANGE
  }

  @Mixin
  private BenchTarget target = new BenchTarget();

  @Mixin
  private Measurement measurement = new Measurement();

  @Option(
      names = "--op",
      defaultValue = "put",
      description =
          "load (put every key once), import (the same by BulkImport), put, get, range of 100 keys (default ${DEFAULT-VALUE}).")
  String operation = "";

  @Option(
      names = "--clients",
      split = ",",
      defaultValue = "1,16,64,256",
      description = "Numbers of closed-loop clients, one run for each (default ${DEFAULT-VALUE}).")
  List<Integer> clients = List.of();

  @Option(
      names = "--mode",
      defaultValue = "async",
      description =
          "How a client waits: async (like the clients of the compared systems) or threads (default ${DEFAULT-VALUE}).")
  String mode = "";

  @Mixin
  private DataSet data = new DataSet();

  @Option(
      names = "--zipfian",
      description = "Draw keys with YCSB's zipfian distribution instead of uniformly.")
  boolean zipfian;

  @Option(
      names = "--jit",
      defaultValue = "0",
      description =
          "Warm-up seconds with the highest number of clients before the first run (default ${DEFAULT-VALUE}).")
  long jit;

  @Option(
      names = "--in-flight",
      defaultValue = "512",
      description = "With --op load: maximum number of concurrent puts (default ${DEFAULT-VALUE}).")
  int inFlight;

  @Option(
      names = "--parallel",
      defaultValue = "4",
      description =
          "With --op import: maximum number of batches in progress (default ${DEFAULT-VALUE}).")
  int parallel;

  @Option(
      names = "--series",
      description =
          "With --op load: file for one JSON line per second and per minute. A summary is printed; with --json and --pids, also a line like that of other runs.")
  @Nullable
  Path series;

  @Override
  public Integer call() throws Exception {
    Operation chosen = Operation.valueOf(operation.toUpperCase(Locale.ROOT));
    ClosedLoop.Mode waits = ClosedLoop.Mode.valueOf(mode.toUpperCase(Locale.ROOT));
    boolean failed = false;
    try (QuorateClient client = target.open()) {
      if (chosen == Operation.LOAD) {
        return fill(client);
      }
      if (chosen == Operation.IMPORT) {
        return importAll(client);
      }
      if (jit > 0) {
        var unused = new ClosedLoop(request(client, chosen), waits, Collections.max(clients))
            .run("quorate", "jit", Duration.ofSeconds(jit), Duration.ZERO, List.of());
      }
      for (int count : clients) {
        LoadResult result = new ClosedLoop(request(client, chosen), waits, count)
            .run(
                "quorate",
                chosen.name().toLowerCase(Locale.ROOT) + (zipfian ? "-zipfian" : ""),
                measurement.warmUp(),
                measurement.time(),
                measurement.pids());
        print(result);
        failed |= result.errors() > 0;
      }
    }
    return failed ? 1 : 0;
  }

  private ClosedLoop.Request request(QuorateClient client, Operation chosen) {
    ToIntFunction<SplittableRandom> draw = data.distribution(zipfian);
    return switch (chosen) {
      case GET ->
        random -> {
          Bytes key = data.key(draw.applyAsInt(random));
          return client.get(key).thenAccept(found -> {
            if (found.isEmpty()) {
              throw new IllegalStateException(key + " does not exist: run --op load first");
            }
          });
        };
      case RANGE -> random -> ranged(client, data.key(draw.applyAsInt(random)));
      default -> random -> client.put(data.key(draw.applyAsInt(random)), data.value(random));
    };
  }

  private CompletableFuture<?> ranged(QuorateClient client, Bytes from) {
    KeyRange range = KeyRange.of(from, Bytes.EMPTY);
    return client.range(range, RangeOptions.DEFAULT.withLimit(RANGE_KEYS).withoutCount());
  }

  private Bytes value(int number) {
    return data.value(new SplittableRandom(~number));
  }

  /** The time includes the sorting. */
  private int importAll(QuorateClient client) throws Exception {
    ProcessCost before = ProcessCost.of(measurement.pids());
    long start = System.nanoTime();
    try (BulkImport load = BulkImport.open(client, Path.of(System.getProperty("java.io.tmpdir")))) {
      for (int number = 0; number < data.keys(); number++) {
        load.add(data.key(number), value(number));
      }
      long keys = load.run(new BulkImport.Options(/* resume= */ false, parallel), progress -> {});
      print(new LoadResult(
          "quorate",
          "import",
          parallel,
          keys,
          0,
          (System.nanoTime() - start) / 1e9,
          new Histogram(1),
          ProcessCost.of(measurement.pids()).since(before)));
    }
    return 0;
  }

  private void print(LoadResult result) {
    System.out.println(measurement.json() ? result.toJson() : result);
  }

  private int fill(QuorateClient client) throws Exception {
    Path file = series == null ? Files.createTempFile("quorate-load", ".jsonl") : series;
    try (Series recorded = new Series(file)) {
      ProcessCost before = ProcessCost.of(measurement.pids());
      long start = System.nanoTime();
      long failed =
          new KeyFillLoop(client, data::key, this::value, recorded, inFlight).run(data.keys());
      double seconds = (System.nanoTime() - start) / 1e9;
      if (measurement.json() && !measurement.pids().isEmpty()) {
        System.err.println(recorded.summary());
        print(new LoadResult(
            "quorate",
            "load",
            inFlight,
            data.keys() - failed,
            failed,
            seconds,
            recorded.latency(),
            ProcessCost.of(measurement.pids()).since(before)));
      } else {
        System.out.println(recorded.summary());
      }

      return failed == 0 ? 0 : 1;
    } finally {
      if (series == null) {
        Files.deleteIfExists(file);
      }
    }
  }

  /** Returns a key with a hash of its number, so that YCSB's split keys also divide these keys evenly. */
  public static Bytes key(int number) {
    return Bytes.utf8("user" + site.ycsb.Utils.hash(number));
  }
}
