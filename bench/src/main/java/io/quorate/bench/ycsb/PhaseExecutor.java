package io.quorate.bench.ycsb;

import io.quorate.bench.setup.ScratchDirectory;
import io.quorate.concurrent.TaskScheduler;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import site.ycsb.Workload;
import site.ycsb.WorkloadException;
import site.ycsb.measurements.exporter.MeasurementsExporter;

/**
 * Executes phases on one target, with YCSB's threads or with the asynchronous client. Used by one
 * thread.
 */
final class PhaseExecutor implements AutoCloseable {
  private static final int LOAD_IN_FLIGHT = 512;

  /** Beyond it, operations at a fixed rate start late. That counts as their latency. */
  private static final int MAX_IN_FLIGHT = 4096;

  private static final String RAW_FILE = "measurement.raw.output_file";

  /**
   * How the phases run.
   *
   * @param raw whether the progress lines are those of YCSB
   * @param countsStores whether the timeline has the number of stores
   */
  record Mode(boolean async, boolean raw, boolean countsStores) {}

  /**
   * What a phase has measured.
   *
   * @param totals in YCSB's text format; empty if nothing was measured
   * @param exported the same by the exporter and the measurement type that the settings name
   */
  record Measured(Timeline timeline, OperationCounts counts, String totals, String exported) {}

  private final Target target;
  private final Mode mode;
  private final Writer rawLatencies;
  private final Consumer<String> progress;

  /** Absent if the threads use a binding. */
  private final @Nullable AsyncStore store;

  /**
   * @param rawLatencies receives each latency of {@code measurementtype=raw}, unless it has a file
   */
  PhaseExecutor(Target target, Mode mode, Writer rawLatencies, Consumer<String> progress)
      throws IOException, ReflectiveOperationException {
    this.target = target;
    this.mode = mode;
    this.rawLatencies = rawLatencies;
    this.progress = progress;
    this.store = mode.async() || target.binding().isEmpty()
        ? target.store().open(/* blocking= */ !mode.async())
        : null;
  }

  /** @param prepares whether it is a load before a run, which has no limit of its rate */
  Measured execute(Phase phase, RunControl control, boolean prepares) throws Exception {
    Timeline timeline = new Timeline(phase.warmupSeconds() > 0, /* withParts= */ !mode.async());
    OperationCounts counts = new OperationCounts(progress);
    PhaseRun run = new PhaseRun(phase, control, timeline, counts, progress);
    long rate = prepares ? 0 : phase.settings().number("target", 0);
    Class<? extends MeasurementsExporter> exporter = load(
        phase.settings().text("exporter", YcsbProperties.TEXT_EXPORTER),
        MeasurementsExporter.class);
    try (TaskScheduler counter = new TaskScheduler("store-count")) {
      if (mode.countsStores()) {
        countStores(timeline);
        counter
            .task("count of the stores", () -> countStores(timeline))
            .every(Duration.ofSeconds(1));
      }
      if (mode.async()) {
        int threads = prepares ? LOAD_IN_FLIGHT : (int) phase.settings().number("threadcount", 1);
        run.run(asyncDriver(phase, rate == 0 ? threads : MAX_IN_FLIGHT, counts), rate);
        String totals = totals(phase, timeline, counts);
        return new Measured(timeline, counts, totals, totals);
      }
      try (ScratchDirectory scratch =
          new ScratchDirectory(Files.createTempDirectory("quorate-ycsb"))) {
        Path raw = Files.createFile(scratch.path().resolve("raw"));
        Properties properties = threadProperties(phase, raw);
        YcsbMeasurements measurements = new YcsbMeasurements(properties, control, counts);
        try (ThreadRun threads = new ThreadRun(
            phase, control, counts, measurements, workload(measurements, properties), mode.raw())) {
          threads.connect(bindings(properties, counts), target.loader());
          run.run(threads, rate);
        }
        String exported = timeline.hasMeasurements() ? measurements.export(exporter, timeline) : "";
        try (Reader lines = Files.newBufferedReader(raw)) {
          lines.transferTo(rawLatencies);
        }
        return new Measured(timeline, counts, totals(phase, timeline, counts), exported);
      }
    }
  }

  private static String totals(Phase phase, Timeline timeline, OperationCounts counts) {
    return timeline.hasMeasurements()
        ? timeline.export(phase.settings().percentiles()) + counts.results()
        : "";
  }

  private void countStores(Timeline timeline) {
    double count = target
        .stores()
        .get()
        .handle((stores, failure) -> failure == null ? (double) stores : Double.NaN)
        .join();
    timeline.addStores(System.currentTimeMillis(), count);
  }

  private Driver asyncDriver(Phase phase, int maxInFlight, OperationCounts counts) {
    AsyncStore client = Objects.requireNonNull(store);
    new Records(client, phase.properties()).connect(phase.properties());
    AsyncWorkload work = new AsyncWorkload(client, phase.properties());
    return new AsyncRun(phase.isLoad() ? work::load : work::next, maxInFlight, counts);
  }

  private static Properties threadProperties(Phase phase, Path raw) {
    Properties all = phase.properties();
    // Without retries, a thread of the load ends at its first failure.
    all.putIfAbsent("core_workload_insertion_retry_limit", "3");
    all.putIfAbsent("hdrhistogram.percentiles", "50,90,95,99,99.9");
    all.putIfAbsent(RAW_FILE, raw.toString());
    return all;
  }

  private Workload workload(YcsbMeasurements measurements, Properties properties)
      throws ReflectiveOperationException {
    Workload workload =
        measurements.newWorkload(load(properties.getProperty("workload"), Workload.class));
    try {
      workload.init(properties);
    } catch (WorkloadException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    return workload;
  }

  private <T> Class<? extends T> load(String name, Class<T> parent) {
    Class<?> type = YcsbBinding.load(name, target.loader());
    if (!parent.isAssignableFrom(type)) {
      throw new IllegalArgumentException(name + " is no " + parent.getName());
    }
    return type.asSubclass(parent);
  }

  private ThreadRun.Bindings bindings(Properties properties, OperationCounts counts) {
    if (store == null) {
      return () -> target.binding().orElseThrow().getConstructor().newInstance();
    }
    Records shared = new Records(store, properties);
    shared.connect(properties);
    return () -> new RecordDb() {
      @Override
      Records records() {
        return shared;
      }

      @Override
      void onFailure(Throwable cause) {
        counts.explain(cause);
      }
    };
  }

  @Override
  public void close() {
    if (store != null) {
      store.close();
    }
  }
}
