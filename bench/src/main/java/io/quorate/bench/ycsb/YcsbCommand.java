package io.quorate.bench.ycsb;

import io.quorate.cli.exit.CommandFailedException;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.cli.option.LocalAddress;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.SplitKeys;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate bench ycsb}: loads YCSB's records and runs a workload on them. */
@Command(
    name = "ycsb",
    description = {
      "Loads YCSB's records and runs a workload on them, by the Java SDK or by etcd's API. Takes YCSB's files and options.",
      "Without --pd and without a cluster on the default address, it starts an embedded cluster of three stores."
    },
    mixinStandardHelpOptions = true)
public final class YcsbCommand implements Callable<Integer> {
  private static final int EMBEDDED_STORES = 3;
  private static final int EMBEDDED_REGIONS = 8;
  private static final int LOAD_IN_FLIGHT = 512;

  /** Beyond it, operations at a fixed rate start late. That counts as their latency. */
  private static final int MAX_IN_FLIGHT = 4096;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Parameters(
      paramLabel = "load|run",
      arity = "0..1",
      description = "Only load the records, or only run the workload. Default: both.")
  private Phase.@Nullable Kind only;

  @Option(names = "-load", description = "The same as 'load'.")
  private boolean onlyLoad;

  @Option(
      names = {"-t", "--skip-load"},
      description = "The same as 'run'.")
  private boolean onlyRun;

  @Mixin
  private WorkloadOptions workload = new WorkloadOptions();

  @Option(
      names = "--warmup",
      paramLabel = "N",
      description =
          "Seconds that the workload runs before the measured --seconds. Needs --operations 0. Default: 0.")
  private long warmup;

  @Option(
      names = "--until-steady",
      description =
          "End the warm-up as soon as the rate has stopped rising. --warmup is then its limit.")
  private boolean untilSteady;

  @Option(
      names = "--async",
      description =
          "Use the asynchronous client instead of YCSB's threads. With --rate, operations start at fixed times, and latency counts from these; without it, --threads operations are in progress.")
  private boolean async;

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description =
          "Also write the last phase as a page: rate, latency and number of stores over time, and the settings.")
  private @Nullable Path html;

  @Option(
      names = "--raw",
      description = "Print YCSB's own progress lines and measurements instead of a table.")
  private boolean raw;

  @Option(
      names = "--db-path",
      paramLabel = "PATH",
      description = "Class path of --db, which includes YCSB. Default: that of this command.")
  private String bindingPath = "";

  @Option(
      names = "--db-jvm-option",
      paramLabel = "OPTION",
      description = "Option of the JVM of YCSB's client; repeatable.")
  private List<String> jvmOptions = List.of();

  @Mixin
  private ConnectionOptions connection = new ConnectionOptions();

  @Override
  public Integer call() throws Exception {
    YcsbSettings settings = workload.settings(optionsAsSettings());
    List<Phase> phases = phases(settings);
    check(settings);
    warnOfUnused(settings);
    Properties properties = new Properties();
    properties.putAll(connection.properties());
    properties.putAll(settings.properties());
    ConnectionOptions chosen = ConnectionOptions.of(properties);
    Optional<String> binding = settings.find("db");
    Optional<String> etcd = settings.find(EtcdYcsb.ENDPOINTS);
    if (binding.isPresent()) {
      String path = bindingPath.isEmpty() ? YcsbBinding.ownClassPath() : bindingPath;
      return run(
          phases,
          Target.other(new YcsbBinding(binding.get(), path, jvmOptions, settings.ofBindings())));
    }
    if (etcd.isPresent()) {
      settings.forbid(QuorateYcsb.PLACEMENT, "with --etcd");
      return run(phases, Target.etcd(etcd.get(), chosen, jvmOptions));
    }
    boolean mayEmbed = phases.size() > 1
        && settings.find(QuorateYcsb.PLACEMENT).isEmpty()
        && System.getenv("QUORATE_PD") == null
        && chosen.namespace().isEmpty()
        && chosen.login().isEmpty()
        && chosen.transport().tls().isEmpty();
    Optional<Target> cluster = connect(chosen, mayEmbed);
    return cluster.isPresent() ? run(phases, cluster.get()) : runEmbedded(phases, properties);
  }

  /** Returns the properties that the options of the phase and of the connection stand for. */
  private List<Setting> optionsAsSettings() {
    List<Setting> settings = new ArrayList<>();
    boolean load = onlyLoad || only == Phase.Kind.LOAD;
    boolean run = onlyRun || only == Phase.Kind.RUN;
    if (load && run) {
      throw new IllegalArgumentException("choose load or run; without them, both are executed");
    }
    if (load || run) {
      settings.add(new Setting("dotransactions", Boolean.toString(run), run ? "run" : "load"));
    }
    connection.properties().forEach((name, value) -> {
      String option = name.replace("quorate.", "--");
      if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
        settings.add(new Setting(name, value, option));
      }
    });
    return settings;
  }

  private List<Phase> phases(YcsbSettings settings) {
    Phase load = new Phase(Phase.Kind.LOAD, settings, 0);
    Phase run = new Phase(Phase.Kind.RUN, settings, warmup);
    if (settings.text("dotransactions", "").equals("false")) {
      if (warmup != 0) {
        throw new IllegalArgumentException("--warmup does not go with load");
      }
      return List.of(load);
    }
    long seconds = settings.number("maxexecutiontime", 0);
    if (settings.find("operationcount").isEmpty() && seconds == 0) {
      throw new IllegalArgumentException(
          "the workload has no end: set operationcount or maxexecutiontime");
    }
    if (warmup < 0 || (warmup > 0 && (seconds == 0 || run.operations() != 0))) {
      throw new IllegalArgumentException(
          "--warmup must not be negative, and needs --seconds and --operations 0");
    }
    return settings.isSet("dotransactions") ? List.of(run) : List.of(load, run);
  }

  /** Refuses the settings that the other options would leave without effect. */
  private void check(YcsbSettings settings) {
    if (needsTimeline()) {
      String condition = "with --async, --warmup or --html";
      settings.require("exporter", YcsbProperties.TEXT_EXPORTER, condition);

      settings.require("hdrhistogram.fileoutput", "false", condition);
      settings.forbid("hdrhistogram.output.path", condition);
    }
    if (untilSteady && warmup == 0) {
      throw new IllegalArgumentException("--until-steady needs --warmup as its limit");
    }
    if (untilSteady && !async) {
      // YCSB's client reports these only if it runs to its own end.
      String condition = "with --until-steady, unless you add --async";
      settings.require("dataintegrity", "false", condition);
      settings.require("measurement.trackjvm", "false", condition);
    }
    if (async) {
      YcsbProperties.OF_YCSB_CLIENT.stream()
          .filter(name -> !settings.isFromFile(name))
          .forEach(name -> settings.forbid(name, "with --async"));
      settings.require("workload", YcsbProperties.CORE_WORKLOAD, "with --async");
      if (!jvmOptions.isEmpty()) {
        throw new IllegalArgumentException(
            "--async starts no JVM: use QUORATE_JAVA_OPTS instead of --db-jvm-option");
      }
    }
    if (!bindingPath.isEmpty() && settings.find("db").isEmpty()) {
      throw new IllegalArgumentException("--db-path needs --db");
    }
    Optional.ofNullable(html).ifPresent(ResultPage::requireWritable);
    settings.find("exportfile").map(Path::of).ifPresent(ResultPage::requireWritable);
  }

  private void warnOfUnused(YcsbSettings settings) {
    Set<String> unused = new TreeSet<>();
    settings.unknown().forEach(setting -> unused.add(setting.name()));
    if (async) {
      YcsbProperties.OF_YCSB_CLIENT.stream().filter(settings::isFromFile).forEach(unused::add);
    }
    if (!measurementType(settings).equals(settings.measurementType())) {
      unused.add("measurementtype");
    }
    if (!unused.isEmpty()) {
      report("quorate: warning: these properties have no effect in this run: "
          + String.join(", ", unused));
    }
  }

  /** Returns the type in effect. YCSB's other types cannot omit a warm-up. */
  private String measurementType(YcsbSettings settings) {
    String type = settings.measurementType();
    return async || warmup > 0 || (html != null && type.equals("timeseries"))
        ? "hdrhistogram"
        : type;
  }

  private boolean printsTable(YcsbSettings settings) {
    return settings.exportsText() && !raw && measurementType(settings).equals("hdrhistogram");
  }

  private boolean needsTimeline() {
    return async || warmup > 0 || html != null;
  }

  /** Returns an empty value if no cluster responds and one may be started instead. */
  private Optional<Target> connect(ConnectionOptions chosen, boolean mayEmbed) {
    try {
      return Optional.of(Target.sdk(chosen, jvmOptions));
    } catch (RuntimeException e) {
      Failure failure = Failure.of(e);
      if (failure.exitCode() != ExitCode.UNAVAILABLE) {
        throw e;
      }
      if (mayEmbed) {
        return Optional.empty();
      }
      String advice = chosen.pd().equals(ConnectionOptions.DEFAULT_PD)
          ? "if no cluster runs, " + LocalAddress.ADVICE
          : "check that the cluster is running and that --pd " + chosen.pd() + " is right";
      throw new CommandFailedException(
          new Failure(failure.message() + "; " + advice, ExitCode.UNAVAILABLE));
    }
  }

  private int runEmbedded(List<Phase> phases, Properties properties) throws Exception {
    report("No cluster on " + ConnectionOptions.DEFAULT_PD + ": starting an embedded one of "
        + EMBEDDED_STORES + " stores and " + EMBEDDED_REGIONS + " regions for this run.");
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(EMBEDDED_STORES)
        .splitKeys(SplitKeys.evenly(EMBEDDED_REGIONS, "user"))
        .start()) {
      properties.setProperty(QuorateYcsb.PLACEMENT, cluster.pdAddresses());
      return run(phases, Target.sdk(ConnectionOptions.of(properties), jvmOptions));
    }
  }

  private int run(List<Phase> phases, Target target) throws Exception {
    try (target;
        AsyncStore store = async ? target.store().open() : null) {
      for (Phase phase : phases) {
        boolean last = !phase.isLoad() || phases.size() == 1;
        Timeline timeline = new Timeline(phase.warmupSeconds(), /* withParts= */ !async);
        RunControl control = new RunControl(phase, timeline, untilSteady);
        StopSignal signal = new StopSignal(control::stop);
        try (TaskScheduler counter = new TaskScheduler("store-count")) {
          if (html != null) {
            countStores(target, timeline);
            counter
                .task("count of the stores", () -> countStores(target, timeline))
                .every(Duration.ofSeconds(1));
          }
          String measured = store == null
              ? runThreads(phase, target, timeline, control)
              : runAsync(phase, store, timeline, control, last);
          if (control.isStopped() && measured.isEmpty()) {
            report("The run was stopped before it had a measurement.");
            return ExitCode.NO;
          }
          boolean succeeded = print(phase, measured);
          if (!phase.isLoad()) {
            control.remark().ifPresent(this::report);
          }
          if ((last || control.isStopped()) && !measured.isEmpty()) {
            save(phase, target, measured, timeline);
          }
          if (!succeeded || (control.isStopped() && !last)) {
            return ExitCode.NO;
          }
        } finally {
          signal.release();
        }
      }
      return ExitCode.OK;
    }
  }

  private static void countStores(Target target, Timeline timeline) {
    double count = target
        .stores()
        .get()
        .handle((stores, failure) -> failure == null ? (double) stores : Double.NaN)
        .join();
    timeline.addStores(System.currentTimeMillis(), count);
  }

  /** Runs a phase with YCSB's client, and returns the measurements. */
  private String runThreads(Phase phase, Target target, Timeline timeline, RunControl control)
      throws IOException, InterruptedException {
    YcsbSettings settings = phase.settings();
    // After Ctrl-C, the timeline is the only source of a table.
    boolean logged =
        needsTimeline() || (printsTable(settings) && !settings.isSet("hdrhistogram.fileoutput"));
    Consumer<String> errors = line -> {
      boolean shown = YcsbText.status(line)
          .filter(at -> logged)
          .map(at -> phase.showsProgressAt(at.second()))
          .orElse(phase.showsProgress() || !YcsbText.isStatus(line));
      if (shown) {
        (raw ? Optional.of(line) : YcsbText.progress(line, phase)).ifPresent(this::report);
      }
    };
    YcsbRun run = new YcsbRun(phase, target.binding(), measurementType(settings), control);
    String whole = run.run(logged ? timeline : null, errors, spec.commandLine().getOut());
    if (control.isStopped() && whole.isEmpty()) {
      return totals(phase, timeline, control);
    }
    if (phase.isLoad()) {
      // In a load, YCSB itself counts only the successes.
      return whole;
    }
    return phase.warmupSeconds() == 0 || !YcsbText.hasSuccess(whole)
        ? YcsbText.withRateOfSuccesses(whole)
        : timeline.export(phase.settings().percentiles()) + YcsbText.results(whole);
  }

  /**
   * Runs a phase with the asynchronous client, and returns the measurements.
   *
   * @param last false for a load that only prepares the run, and so has no limit of its rate
   */
  private String runAsync(
      Phase phase, AsyncStore store, Timeline timeline, RunControl control, boolean last)
      throws InterruptedException {
    new Records(store, phase.properties()).connect(phase.properties());
    AsyncWorkload work = new AsyncWorkload(store, phase.properties());
    long rate = last ? phase.settings().number("target", 0) : 0;
    int threads = last ? (int) phase.settings().number("threadcount", 1) : LOAD_IN_FLIGHT;
    new AsyncRun(phase, timeline, control, this::report)
        .run(phase.isLoad() ? work::load : work::next, rate, rate == 0 ? threads : MAX_IN_FLIGHT);
    return totals(phase, timeline, control);
  }

  private static String totals(Phase phase, Timeline timeline, RunControl control) {
    return control.isStopped() && !timeline.hasMeasurements()
        ? ""
        : timeline.export(phase.settings().percentiles()) + timeline.results();
  }

  /** Prints the measurements of a phase. Returns whether all its operations succeeded. */
  private boolean print(Phase phase, String measured) {
    YcsbSettings settings = phase.settings();
    PrintWriter out = spec.commandLine().getOut();
    if (settings.exportsText()) {
      out.println(phase.isLoad() ? "-- load" : "-- run " + workload.name());
    }
    out.print(
        printsTable(settings)
            ? YcsbText.table(measured, settings.percentiles(), phase.updateRule())
            : measured);
    out.flush();
    if (YcsbText.hasFailure(measured)) {
      report("Some operations failed: see the lines with a Return= value other than OK.");
      return false;
    }
    if (!YcsbText.hasSuccess(measured)) {
      report("YCSB's client has completed no operation: see its messages above.");
      return false;
    }
    return true;
  }

  /** Writes the page and YCSB's {@code exportfile}. */
  private void save(Phase phase, Target target, String measured, Timeline timeline)
      throws IOException {
    YcsbSettings settings = phase.settings();
    Optional<String> export = settings.find("exportfile");
    if (export.isPresent()) {
      Files.writeString(Path.of(export.get()), measured);
    }
    if (html != null) {
      Map<String, String> shown = settings.publishable();
      shown.put("client", target.client() + (async ? ", asynchronous" : ", YCSB's threads"));
      phase.updateRule().ifPresent(rule -> shown.put("each update", rule));
      String name = settings.text(
          "label", (phase.isLoad() ? "load" : workload.name()) + " by " + target.client());
      String table = YcsbText.table(measured, settings.percentiles(), phase.updateRule());
      Files.writeString(html, ResultPage.of(List.of(RunResult.of(name, shown, table, timeline))));
    }
  }

  private void report(String line) {
    spec.commandLine().getErr().println(line);
  }
}
