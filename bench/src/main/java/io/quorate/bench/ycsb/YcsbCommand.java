package io.quorate.bench.ycsb;

import io.quorate.cli.exit.CommandFailedException;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.cli.option.LocalAddress;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.SplitKeys;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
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
  private static final String RUN = "run ";
  private static final int EMBEDDED_STORES = 3;
  private static final int EMBEDDED_REGIONS = 8;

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
          "Seconds that the workload runs before the measured --operations or --seconds. Default: 0.")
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
          "Also write the runs, or else the load, as a page: rate, latency and number of stores over time, and the settings.")
  private @Nullable Path html;

  @Option(
      names = "--raw",
      description = "Print YCSB's own progress lines and measurements instead of a table.")
  private boolean raw;

  @Option(
      names = "--db-path",
      paramLabel = "PATH",
      description = "Class path of --db. Default: that of this command.")
  private String bindingPath = "";

  /** The launcher reads it, because it starts the JVM. */
  @SuppressWarnings("UnusedVariable")
  @Option(
      names = "--db-jvm-option",
      paramLabel = "OPTION",
      hidden = true,
      description = "Option of this command's JVM, like those of QUORATE_JAVA_OPTS; repeatable.")
  private List<String> jvmOptions = List.of();

  @Mixin
  private ConnectionOptions connection = new ConnectionOptions();

  private final List<RunResult> results = new ArrayList<>();

  @Override
  public Integer call() throws Exception {
    SequencedMap<String, YcsbSettings> runs = workload.runs(optionsAsSettings());
    YcsbSettings settings = runs.firstEntry().getValue();
    SequencedMap<String, Phase> phases = phases(runs);
    check(settings);
    if (runs.size() > 1) {
      settings.forbid("exportfile", "with --workload all");
    }
    warnOfUnused(settings);
    Properties properties = new Properties();
    properties.putAll(connection.properties());
    properties.putAll(settings.properties());
    ConnectionOptions chosen = ConnectionOptions.of(properties);
    Optional<String> binding = settings.find("db");
    Optional<String> etcd = settings.find(EtcdYcsb.ENDPOINTS);
    if (binding.isPresent()) {
      return run(
          phases, Target.other(new YcsbBinding(binding.get(), bindingPath, settings.ofBindings())));
    }
    if (etcd.isPresent()) {
      settings.forbid(QuorateYcsb.PLACEMENT, "with --etcd");
      return run(phases, Target.etcd(etcd.get(), chosen));
    }
    boolean mayEmbed = settings.find("dotransactions").isEmpty()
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

  /** Returns the phases by their names, in their order. */
  private SequencedMap<String, Phase> phases(SequencedMap<String, YcsbSettings> runs) {
    YcsbSettings first = runs.firstEntry().getValue();
    SequencedMap<String, Phase> phases = new LinkedHashMap<>();
    if (!first.isSet("dotransactions")) {
      phases.put("load", new Phase(Phase.Kind.LOAD, first, 0));
    }
    if (first.text("dotransactions", "").equals("false")) {
      if (warmup != 0) {
        throw new IllegalArgumentException("--warmup does not go with load");
      }
      return phases;
    }
    if (first.find("operationcount").isEmpty() && first.number("maxexecutiontime", 0) == 0) {
      throw new IllegalArgumentException(
          "the workload has no end: set operationcount or maxexecutiontime");
    }
    if (warmup < 0) {
      throw new IllegalArgumentException("--warmup must not be negative");
    }
    runs.forEach(
        (name, settings) -> phases.put(RUN + name, new Phase(Phase.Kind.RUN, settings, warmup)));
    return phases;
  }

  /** Refuses the settings that the other options would leave without effect. */
  private void check(YcsbSettings settings) {
    if (untilSteady && warmup == 0) {
      throw new IllegalArgumentException("--until-steady needs --warmup as its limit");
    }
    if (async) {
      YcsbProperties.OF_YCSB_CLIENT.stream()
          .filter(name -> !settings.isFromFile(name))
          .forEach(name -> settings.forbid(name, "with --async"));
      settings.require("workload", YcsbProperties.CORE_WORKLOAD, "with --async");
      settings.require("exporter", YcsbProperties.TEXT_EXPORTER, "with --async");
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
    if (async && !settings.measurementType().equals("hdrhistogram")) {
      unused.add("measurementtype");
    }
    if (!unused.isEmpty()) {
      report("quorate: warning: these properties have no effect in this run: "
          + String.join(", ", unused));
    }
  }

  private boolean printsTable(YcsbSettings settings) {
    return settings.exportsText()
        && !raw
        && (async || settings.measurementType().equals("hdrhistogram"));
  }

  /** Returns an empty value if no cluster responds and one may be started instead. */
  private Optional<Target> connect(ConnectionOptions chosen, boolean mayEmbed) {
    try {
      return Optional.of(Target.sdk(chosen));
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

  private int runEmbedded(SequencedMap<String, Phase> phases, Properties properties)
      throws Exception {
    report("No cluster on " + ConnectionOptions.DEFAULT_PD + ": starting an embedded one of "
        + EMBEDDED_STORES + " stores and " + EMBEDDED_REGIONS + " regions for this run.");
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(EMBEDDED_STORES)
        .splitKeys(SplitKeys.evenly(EMBEDDED_REGIONS, "user"))
        .start()) {
      properties.setProperty(QuorateYcsb.PLACEMENT, cluster.pdAddresses());
      return run(phases, Target.sdk(ConnectionOptions.of(properties)));
    }
  }

  private int run(SequencedMap<String, Phase> phases, Target target) throws Exception {
    YcsbSettings settings = phases.firstEntry().getValue().settings();
    PrintStream standardOutput = System.out;
    // Other bindings and YCSB's raw measurements print to it, but it is reserved for the results.
    boolean redirects =
        settings.find("db").isPresent() || settings.measurementType().endsWith("raw");
    if (redirects) {
      System.setOut(System.err);
    }
    PrintWriter out = spec.commandLine().getOut();
    PhaseExecutor.Mode mode = new PhaseExecutor.Mode(async, raw, /* countsStores= */ html != null);
    try (target;
        PhaseExecutor executor = new PhaseExecutor(target, mode, out, this::report)) {
      boolean succeeded = runPhases(phases, target, executor);
      if (results.size() > 1 && settings.exportsText()) {
        out.println("-- rates");
        out.print(YcsbText.rates(results));
        out.flush();
      }
      return succeeded ? ExitCode.OK : ExitCode.NO;
    } finally {
      if (redirects) {
        System.setOut(standardOutput);
      }
    }
  }

  /** Ends at the first phase that fails or is stopped. Returns whether all have succeeded. */
  private boolean runPhases(
      SequencedMap<String, Phase> phases, Target target, PhaseExecutor executor) throws Exception {
    long inserts = 0;
    for (Map.Entry<String, Phase> entry : phases.entrySet()) {
      Phase phase = entry.getValue().afterInserts(inserts);
      boolean last = entry.getKey().equals(phases.lastEntry().getKey());
      boolean prepares = phase.isLoad() && !last;
      RunControl control = new RunControl(phase, untilSteady);
      StopSignal signal = new StopSignal(control::stop);
      try {
        PhaseExecutor.Measured measured = executor.execute(phase, control, prepares);
        if (measured.totals().isEmpty()) {
          report("The phase has completed no operation"
              + (phase.warmupSeconds() > 0 ? " after its warm-up." : "."));
          return false;
        }
        print(entry.getKey(), phase, measured);
        if (!phase.isLoad()) {
          control.remark().ifPresent(this::report);
          inserts += measured.counts().successes("INSERT");
        }
        if (!prepares || control.isStopped()) {
          save(entry.getKey(), phase, target, measured, /* several= */ phases.size() > 2);
        }
        if (measured.counts().hasFailure()) {
          report(
              "Some operations failed: see the warnings, and the lines with a Return= value other than OK.");
          return false;
        }
        if (control.isStopped()) {
          return last;
        }
      } finally {
        signal.release();
      }
    }
    return true;
  }

  private void print(String title, Phase phase, PhaseExecutor.Measured measured) {
    PrintWriter out = spec.commandLine().getOut();
    if (phase.settings().exportsText()) {
      out.println("-- " + title);
    }
    out.print(printsTable(phase.settings()) ? table(phase, measured) : measured.exported());
    out.flush();
  }

  private static String table(Phase phase, PhaseExecutor.Measured measured) {
    return YcsbText.table(measured.totals(), phase.settings().percentiles(), phase.updateRule());
  }

  /**
   * Adds a result, and writes the page and YCSB's {@code exportfile}.
   *
   * @param several whether the command runs several workloads
   */
  private void save(
      String title, Phase phase, Target target, PhaseExecutor.Measured measured, boolean several)
      throws IOException {
    YcsbSettings settings = phase.settings();
    Optional<String> export = settings.find("exportfile");
    if (export.isPresent()) {
      Files.writeString(Path.of(export.get()), measured.exported());
    }
    Map<String, String> shown = settings.publishable();
    shown.put("client", target.client() + (async ? ", asynchronous" : ", YCSB's threads"));
    phase.updateRule().ifPresent(rule -> shown.put("each update", rule));
    target.regionsIfOneHasAll(phase.sampleOfKeys()).ifPresent(regions -> {
      shown.put("regions with records", "1 of " + regions);
      if (results.isEmpty()) {
        report(
            "quorate: warning: all records are in one of " + regions
                + " regions, so one leader serves them. Split that region, or use keys that the borders of the regions divide.");
      }
    });
    String workload = title.replaceFirst("^" + RUN, "");
    String name = settings
        .find("label")
        .map(label -> several ? label + " " + workload : label)
        .orElse(workload + " by " + target.client());
    results.add(RunResult.of(name, shown, table(phase, measured), measured.timeline()));
    if (html != null) {
      Files.writeString(html, ResultPage.of(results));
    }
  }

  private void report(String line) {
    spec.commandLine().getErr().println(line);
  }
}
