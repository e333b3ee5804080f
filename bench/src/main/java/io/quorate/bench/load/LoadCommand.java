package io.quorate.bench.load;

import io.quorate.bench.setup.BenchTarget;
import io.quorate.bench.setup.Measurement;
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
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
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
          "load (put every key once), put, get, range of 100 keys (default ${DEFAULT-VALUE}).")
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

  @Option(
      names = "--keys",
      defaultValue = "100000",
      description = "Number of keys (default ${DEFAULT-VALUE}).")
  int keys;

  @Option(
      names = "--value-bytes",
      defaultValue = "256",
      description = "Value size (default ${DEFAULT-VALUE}).")
  int valueBytes;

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
      names = "--series",
      description =
          "With --op load: file for one JSON line per second and per minute. A summary is printed.")
  @Nullable
  Path series;

  @Override
  public Integer call() throws Exception {
    Operation chosen = Operation.valueOf(operation.toUpperCase(Locale.ROOT));
    ClosedLoop.Mode waits = ClosedLoop.Mode.valueOf(mode.toUpperCase(Locale.ROOT));
    byte[] noise = new byte[valueBytes];
    new Random(1).nextBytes(noise);
    Bytes value = Bytes.wrap(noise);
    boolean failed = false;
    try (QuorateClient client = target.open()) {
      if (chosen == Operation.LOAD) {
        return fill(client);
      }
      if (jit > 0) {
        var unused = new ClosedLoop(request(client, chosen, value), waits, Collections.max(clients))
            .run("quorate", "jit", Duration.ofSeconds(jit), Duration.ZERO, List.of());
      }
      for (int count : clients) {
        LoadResult result = new ClosedLoop(request(client, chosen, value), waits, count)
            .run(
                "quorate",
                chosen.name().toLowerCase(Locale.ROOT),
                measurement.warmUp(),
                measurement.time(),
                measurement.pids());
        System.out.println(measurement.json() ? result.toJson() : result);
        failed |= result.errors() > 0;
      }
    }
    return failed ? 1 : 0;
  }

  private ClosedLoop.Request request(QuorateClient client, Operation chosen, Bytes value) {
    return switch (chosen) {
      case GET ->
        random -> {
          Bytes key = key(random.nextInt(keys));
          return client.get(key).thenAccept(found -> {
            if (found.isEmpty()) {
              throw new IllegalStateException(key + " does not exist: run --op load first");
            }
          });
        };
      case RANGE -> random -> ranged(client, random);
      default -> random -> client.put(key(random.nextInt(keys)), value);
    };
  }

  private CompletableFuture<?> ranged(QuorateClient client, SplittableRandom random) {
    KeyRange range = KeyRange.of(key(random.nextInt(keys)), Bytes.EMPTY);
    return client.range(range, RangeOptions.DEFAULT.withLimit(RANGE_KEYS).withoutCount());
  }

  /** Returns a value that differs for each key and cannot be compressed. */
  private Bytes distinctValue(int number) {
    byte[] bytes = new byte[valueBytes];
    new SplittableRandom(number).nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  private int fill(QuorateClient client) throws Exception {
    Path file = series == null ? Files.createTempFile("quorate-load", ".jsonl") : series;
    try (Series recorded = new Series(file)) {
      long failed = new KeyFillLoop(
              client, LoadCommand::key, this::distinctValue, recorded, inFlight)
          .run(keys);
      System.out.println(recorded.summary());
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
