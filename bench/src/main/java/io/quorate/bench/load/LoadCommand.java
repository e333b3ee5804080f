package io.quorate.bench.load;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.LoadResult;
import io.quorate.bench.generator.ProcessCost;
import io.quorate.bench.setup.Measurement;
import io.quorate.bench.ycsb.AsyncStore;
import io.quorate.bench.ycsb.EtcdStore;
import io.quorate.bench.ycsb.YcsbBinding;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.BulkImport;
import io.quorate.client.QuorateClient;
import io.quorate.model.Bytes;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate bench load}: closed-loop requests through the Java SDK, or through another
 * system's client.
 */
@Command(
    name = "load",
    description =
        "Closed-loop puts or linearizable gets through the Java SDK, etcd's API, or another system's client.",
    mixinStandardHelpOptions = true)
public final class LoadCommand implements Callable<Integer> {
  private static final int PROBES = 16;
  private static final long PROBE_SECONDS = 5;
  private static final long PROBE_PAUSE_MILLIS = 100;

  /** Kind of the requests. */
  enum Operation {
    LOAD,
    IMPORT,
    PUT,
    GET,
    RANGE,
    QUIET_RANGE,
    WATCH
  }

  @Mixin
  private ConnectionOptions target = new ConnectionOptions();

  @Mixin
  private Measurement measurement = new Measurement();

  @Option(
      names = "--op",
      split = ",",
      defaultValue = "put",
      description =
          "One or more of load (put every key once), import (the same by BulkImport), put, get, range of 100 keys, quiet-range (compacts all history, then reads 100 keys with the count of a hundredth of all), and with --etcd watch (put until its event arrives) (default ${DEFAULT-VALUE}).")
  List<String> operations = List.of();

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

  @Option(
      names = "--seed",
      description = "Random seed of the keys (default 0: other keys in each run).")
  long seed;

  @Option(
      names = "--max-errors",
      description =
          "Exit with 1 if more requests of a run fail, or if a get misses its value (default 0).")
  long maxErrors;

  @Option(
      names = "--ready-seconds",
      description =
          "First puts some keys, and repeats failed puts for up to this time (default 0: no such puts).")
  long readySeconds;

  @Option(
      names = "--etcd",
      paramLabel = "HOST:PORT,…",
      description = "Use etcd's API at these addresses, of etcd or of Quorate, instead of the SDK.")
  @Nullable
  String etcd;

  @Option(
      names = "--db",
      description = "Class of a client in bench/peers, to measure another system.")
  @Nullable
  String binding;

  @Option(names = "--db-path", description = "Class path of --db.")
  String bindingPath = "";

  @Option(names = "--property", description = "Property for --db, name=value; repeatable.")
  Map<String, String> properties = Map.of();

  @Option(
      names = "--name",
      defaultValue = "quorate",
      description = "Name of the system in the results (default ${DEFAULT-VALUE}).")
  String system = "";

  private final PrintStream out = System.out;
  private boolean failed;

  @Override
  public Integer call() throws Exception {
    List<Operation> chosen = operations.stream()
        .map(name -> Operation.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_')))
        .toList();
    if (etcd != null && binding != null) {
      throw new IllegalArgumentException("choose --etcd or --db");
    }
    if (etcd == null && chosen.contains(Operation.WATCH)) {
      throw new IllegalArgumentException("--op watch needs --etcd");
    }
    if (!usesSdk()
        && (chosen.contains(Operation.IMPORT) || chosen.contains(Operation.QUIET_RANGE))) {
      throw new IllegalArgumentException(
          "--op import and --op quiet-range need the SDK: omit --etcd and --db");
    }
    if (binding == null && !(properties.isEmpty() && bindingPath.isEmpty())) {
      throw new IllegalArgumentException("--property and --db-path need --db");
    }
    if (binding != null) {
      // The libraries of other systems print to standard output, which is reserved for the results.
      System.setOut(System.err);
    }
    try (AsyncStore store = connect()) {
      KeyRequests requests = new KeyRequests(store, data, zipfian);
      if (readySeconds > 0) {
        awaitReady(requests);
      }
      for (Operation operation : chosen) {
        switch (operation) {
          case LOAD -> fill(requests);
          case IMPORT -> importAll(((AsyncStore.Sdk) store).client());
          case PUT -> measure(operation, requests::put, requests);
          case GET -> measure(operation, requests::get, requests);
          case RANGE -> measure(operation, requests::range, requests);
          case QUIET_RANGE -> measure(operation, requests.quietRanges(), requests);
          case WATCH -> measure(operation, requests::putAndAwaitEvent, requests);
        }
      }
    } finally {
      System.setOut(out);
    }
    return failed ? 1 : 0;
  }

  private boolean usesSdk() {
    return etcd == null && binding == null;
  }

  private AsyncStore connect() throws IOException, ReflectiveOperationException {
    if (binding != null) {
      return AsyncStore.of(new YcsbBinding(binding, bindingPath, properties));
    }
    return etcd == null ? new AsyncStore.Sdk(target.open()) : new EtcdStore(etcd, target);
  }

  /** Puts keys from the whole key space until each put succeeds. All ranges have a leader then. */
  private void awaitReady(KeyRequests requests) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(readySeconds);
    for (int probe = 0; probe < PROBES; ) {
      try {
        requests.create(probe * (data.keys() / PROBES)).get(PROBE_SECONDS, TimeUnit.SECONDS);
        probe++;
      } catch (ExecutionException | TimeoutException | RuntimeException e) {
        if (System.nanoTime() - deadline > 0) {
          throw new IllegalStateException(system + " is not ready after " + readySeconds + " s", e);
        }
        Thread.sleep(PROBE_PAUSE_MILLIS);
      }
    }
  }

  private void measure(Operation operation, LoadGenerator.Request request, KeyRequests requests)
      throws InterruptedException {
    String name =
        operation.name().toLowerCase(Locale.ROOT).replace('_', '-') + (zipfian ? "-zipfian" : "");
    if (jit > 0) {
      startClients(request, Collections.max(clients))
          .measureAndStop(system, name, Duration.ofSeconds(jit), Duration.ZERO, List.of());
    }
    for (int count : clients) {
      LoadResult result = startClients(request, count)
          .measureAndStop(
              system, name, measurement.warmUp(), measurement.time(), measurement.pids());
      print(result, requests.takeMisses());
    }
  }

  private LoadGenerator startClients(LoadGenerator.Request request, int count) {
    return new LoadGenerator(count)
        .startClients(
            request,
            LoadGenerator.Mode.valueOf(mode.toUpperCase(Locale.ROOT)),
            seed == 0 ? new SplittableRandom() : new SplittableRandom(seed));
  }

  /** The time includes the sorting. */
  private void importAll(QuorateClient client) throws Exception {
    Start start = new Start();
    try (BulkImport load = BulkImport.open(client, Path.of(System.getProperty("java.io.tmpdir")))) {
      for (int number = 0; number < data.keys(); number++) {
        load.add(
            Bytes.wrap(data.key(number)),
            Bytes.wrap(data.value(number, new SplittableRandom(~number))));
      }
      long keys = load.run(new BulkImport.Options(/* resume= */ false, parallel), progress -> {});
      print(start.result("import", parallel, keys, 0, new Histogram(1)), 0);
    }
  }

  private void fill(KeyRequests requests) throws Exception {
    LoadGenerator load = new LoadGenerator(inFlight);
    try (Series recorded =
        new Series(load, series == null ? Writer.nullWriter() : Files.newBufferedWriter(series))) {
      Start start = new Start();
      recorded.start();
      long errors = requests.createAll(load);
      recorded.finish();
      failed |= errors > maxErrors;
      if (measurement.json() && (!usesSdk() || !measurement.pids().isEmpty())) {
        System.err.println(recorded.summary());
        print(start.result("load", inFlight, data.keys() - errors, errors, recorded.latency()), 0);
      } else {
        out.println(recorded.summary());
      }
    }
  }

  private void print(LoadResult result, long misses) {
    failed |= result.errors() > maxErrors || misses > 0;
    out.println(
        measurement.json()
            ? result.fields().put("mode", mode.toLowerCase(Locale.ROOT)).put("misses", misses)
            : result);
  }

  /** Time and counters at the start of a run that ends when all keys are written. */
  private final class Start {
    private final ProcessCost servers = ProcessCost.of(measurement.pids());
    private final ProcessCost client = ProcessCost.ofThisProcess();
    private final long nanos = System.nanoTime();

    LoadResult result(String name, int inFlight, long keys, long errors, Histogram latency) {
      return new LoadResult(
          system,
          name,
          inFlight,
          keys,
          errors,
          (System.nanoTime() - nanos) / 1e9,
          latency,
          ProcessCost.of(measurement.pids()).since(servers),
          ProcessCost.ofThisProcess().since(client));
    }
  }

  /**
   * Returns a key with a hash of its number, so that YCSB's split keys also divide these keys
   * evenly.
   */
  public static Bytes key(int number) {
    return Bytes.utf8(keyText(number));
  }

  static String keyText(int number) {
    return "user" + site.ycsb.Utils.hash(number);
  }
}
