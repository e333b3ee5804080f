package io.quorate.bench.ycsb;

import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.SplitKeys;
import io.quorate.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code quorate bench ycsb}: loads YCSB's records and runs one of its workloads with YCSB's own
 * client.
 */
@Command(
    name = "ycsb",
    description = {
      "Loads YCSB's records, then runs one of its core workloads with YCSB's client and the Java SDK.",
      "Without --pd and without a cluster on the default address, it starts an embedded cluster of three stores."
    },
    mixinStandardHelpOptions = true)
public final class YcsbCommand implements Callable<Integer> {
  private static final int EMBEDDED_STORES = 3;
  private static final int EMBEDDED_REGIONS = 8;
  private static final int LOAD_IN_FLIGHT = 512;

  /** Beyond it, operations at a fixed rate start late. That counts as their latency. */
  private static final int MAX_IN_FLIGHT = 4096;

  private static final Pattern FAILED = Pattern.compile("Return=(?!OK)");

  /** Exit code: the cluster could not be reached and nothing was written. */
  private static final int NOT_REACHED = 3;

  @Option(
      names = "--workload",
      defaultValue = "a",
      description = "a to f: a, b, c, d, e or f (default ${DEFAULT-VALUE}).")
  String workload = "";

  @Option(
      names = "--records",
      defaultValue = "100000",
      description = "Number of records to load (default ${DEFAULT-VALUE}).")
  long records;

  @Option(
      names = "--operations",
      defaultValue = "100000",
      description =
          "Number of operations in the run phase. 0: until --seconds have passed (default ${DEFAULT-VALUE}).")
  long operations;

  @Option(
      names = "--seconds",
      defaultValue = "0",
      description = "Maximum duration of the run phase. 0: no limit (default ${DEFAULT-VALUE}).")
  long seconds;

  @Option(
      names = "--warmup",
      defaultValue = "0",
      description =
          "Seconds that the workload runs before the measured --seconds. Needs --operations 0 (default ${DEFAULT-VALUE}).")
  long warmup;

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description = "Also write the run phase as a page with charts of rate and latency over time.")
  @Nullable
  Path html;

  @Option(
      names = "--threads",
      defaultValue = "16",
      description = "Client threads (default ${DEFAULT-VALUE}).")
  int threads;

  @Option(
      names = "--rate",
      defaultValue = "0",
      description = "Target operations per second. 0: no limit (default ${DEFAULT-VALUE}).")
  long rate;

  @Option(
      names = "--field-bytes",
      defaultValue = "256",
      description = "Size of the single field of a record (default ${DEFAULT-VALUE}).")
  int fieldBytes;

  @Option(
      names = "--async",
      description =
          "Use the asynchronous client instead of YCSB's threads. With --rate, operations start at fixed times, and latency counts from these; without it, --threads operations are in progress.")
  boolean async;

  @Option(names = "--skip-load", description = "Skip the load phase: the records already exist.")
  boolean skipLoad;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--db",
      description =
          "Class of another YCSB binding, to measure another system with the same workloads.")
  @Nullable
  String binding;

  @Option(names = "--db-path", description = "Class path of --db, which includes YCSB.")
  String bindingPath = "";

  @Option(names = "--db-jvm-option", description = "Option of the JVM for --db; repeatable.")
  List<String> bindingOptions = List.of();

  @Option(names = "--property", description = "YCSB property for --db, name=value; repeatable.")
  Map<String, String> properties = Map.of();

  @Mixin
  private ConnectionOptions connection = new ConnectionOptions();

  @Option(names = "--json", description = "Print YCSB's measurements as JSON.")
  boolean json;

  @Option(
      names = "--raw",
      description = "Print YCSB's own progress lines and measurements instead of a table.")
  boolean raw;

  @Override
  public Integer call() throws Exception {
    YcsbWorkload chosen = YcsbWorkload.named(workload);
    checkOptions();
    if (binding != null) {
      YcsbBinding other = new YcsbBinding(binding, bindingPath, bindingOptions, properties);
      return async ? runAsync(chosen, AsyncStore.of(other)) : run(chosen, "", Map.of(), other);
    }
    String reachable = connection.pd();
    if (responds(reachable)) {
      return run(chosen, reachable, connection.properties());
    }
    if (spec.commandLine().getParseResult().hasMatchedOption("--pd")
        || System.getenv("QUORATE_PD") != null) {
      System.err.printf(
          "No placement driver responds at %s: check --pd or QUORATE_PD; without them a cluster is started for the run.%n",
          reachable);
      return NOT_REACHED;
    }
    System.err.printf(
        Locale.ROOT,
        "No cluster on %s: starting an embedded one of %d stores and %d regions for this run.%n",
        reachable,
        EMBEDDED_STORES,
        EMBEDDED_REGIONS);
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(EMBEDDED_STORES)
        .splitKeys(SplitKeys.evenly(EMBEDDED_REGIONS, "user"))
        .start()) {
      return run(chosen, cluster.pdAddresses(), Map.of());
    }
  }

  private void checkOptions() {
    if (json && (async || warmup != 0 || html != null)) {
      throw new IllegalArgumentException("--json does not go with --async, --warmup or --html");
    }
    if (async && binding != null && !bindingOptions.isEmpty()) {
      throw new IllegalArgumentException(
          "--async starts no JVM: use QUORATE_JAVA_OPTS instead of --db-jvm-option");
    }
    if (warmup < 0 || (warmup > 0 && (seconds <= 0 || operations != 0))) {
      throw new IllegalArgumentException(
          "--warmup must not be negative, and needs --seconds and --operations 0");
    }
    if (html != null
        && (Files.isDirectory(html)
            || !Files.isWritable(html.toAbsolutePath().resolveSibling(".")))) {
      throw new IllegalArgumentException(
          "--html must name a file in a writable directory: " + html);
    }
  }

  private int run(YcsbWorkload chosen, String reachable, Map<String, String> security)
      throws Exception {
    return async
        ? runAsync(chosen, new AsyncStore.Sdk(open(reachable)))
        : run(chosen, reachable, security, YcsbBinding.quorate(reachable, security));
  }

  private QuorateClient open(String reachable) {
    return ConnectionOptions.of(propertiesFor(reachable)).open();
  }

  private Properties propertiesFor(String reachable) {
    Properties all = new Properties();
    connection.properties().forEach(all::setProperty);
    all.setProperty(ConnectionOptions.PD, reachable);
    return all;
  }

  private int runAsync(YcsbWorkload chosen, AsyncStore store)
      throws IOException, InterruptedException {
    try (store) {
      AsyncWorkload work = new AsyncWorkload(store, chosen, records, fieldBytes);
      if (!skipLoad
          && print(
                  "-- load",
                  new AsyncRun(0, LOAD_IN_FLIGHT, new Timeline(0)).run(work::load, records, 0))
              != 0) {
        return 1;
      }
      Timeline timeline = new Timeline(warmup);
      AsyncRun loop = new AsyncRun(rate, rate == 0 ? threads : MAX_IN_FLIGHT, timeline);
      return report(chosen, loop.run(work::next, operations, warmup + seconds), timeline);
    }
  }

  /**
   * Prints the measurements of the run phase, and writes its page. Returns 1 if operations failed.
   */
  private int report(YcsbWorkload chosen, String measured, Timeline timeline) throws IOException {
    int code = print("-- run " + chosen, measured);
    if (html != null) {
      String title = String.format(
          Locale.ROOT,
          "YCSB workload %s on %s: %,d records of %,d B",
          chosen,
          binding == null ? "Quorate" : binding,
          records,
          fieldBytes);
      Files.writeString(html, ResultPage.of(title, YcsbText.table(measured), timeline));
    }
    return code;
  }

  /** Prints the measurements of a phase. Returns 1 if operations failed. */
  private int print(String title, String measured) {
    if (!json) {
      System.out.println(title);
    }
    System.out.print(json || raw ? measured : YcsbText.table(measured));
    if (FAILED.matcher(measured).find()) {
      System.err.println(
          "Some operations failed: see the lines with a Return= value other than OK.");
      return 1;
    }
    return 0;
  }

  private int run(
      YcsbWorkload chosen, String reachable, Map<String, String> security, YcsbBinding used)
      throws Exception {
    YcsbRun run = new YcsbRun(
        chosen,
        records,
        operations,
        warmup + seconds,
        threads,
        rate,
        fieldBytes,
        reachable,
        security);
    if (!skipLoad) {
      int loaded = phase(run, used, YcsbRun.Phase.LOAD);
      if (loaded != 0) {
        return loaded;
      }
    }
    return phase(run, used, YcsbRun.Phase.RUN);
  }

  private int phase(YcsbRun run, YcsbBinding used, YcsbRun.Phase phase) throws Exception {
    Path directory = Files.createTempDirectory("quorate-ycsb");
    try {
      Path export = Files.createFile(directory.resolve("export"));
      IntervalLogs logs = new IntervalLogs(directory);
      boolean overTime = phase == YcsbRun.Phase.RUN && (warmup > 0 || html != null);
      int code = run.run(phase, export, json, overTime ? logs.enabledIn(used) : used, line -> {
        logs.onProgress(line);
        (raw ? Optional.of(line) : YcsbText.progress(line)).ifPresent(System.err::println);
      });
      String whole = Files.readString(export);
      if (code != 0 || !overTime) {
        int failed =
            print(phase == YcsbRun.Phase.LOAD ? "-- load" : "-- run " + run.workload(), whole);
        return code == 0 ? failed : code;
      }
      Timeline timeline = new Timeline(warmup);
      logs.addTo(timeline);
      return report(
          run.workload(),
          warmup == 0 ? whole : timeline.export(/* withParts= */ true) + YcsbText.results(whole),
          timeline);
    } finally {
      Directories.delete(directory);
    }
  }

  private boolean responds(String reachable) {
    try (QuorateClient client = open(reachable)) {
      return client
          .placement()
          .awaitMembers()
          .handle((members, failure) -> failure == null)
          .join();
    }
  }
}
