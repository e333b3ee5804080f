package io.quorate.bench.ycsb;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;

/**
 * Runs YCSB's own client in a separate process, because that client exits its process. The load
 * also does not use the processor time of the cluster's process this way.
 *
 * @param workload one of the workloads A to F
 * @param records number of records to load and to access
 * @param operations number of operations in the run phase, or 0 for no limit
 * @param seconds maximum duration of the run phase, or 0 for no limit
 * @param threads number of closed-loop clients
 * @param rate target operations per second, or 0 for no limit
 * @param fieldBytes size of the single field of a record
 * @param placement PD addresses
 * @param security connection properties from
 *     {@link io.quorate.cli.option.ConnectionOptions#properties}
 */
public record YcsbRun(
    YcsbWorkload workload,
    long records,
    long operations,
    long seconds,
    int threads,
    long rate,
    int fieldBytes,
    String placement,
    Map<String, String> security) {
  /** Interval of the progress lines. One second makes a second without operations visible. */
  private static final int STATUS_SECONDS = 1;

  /** Above this rate, workload E ends before its time is over. */
  private static final long SCANS_PER_SECOND_MAX = 100_000;

  /** YCSB phase: load the records, or run the workload on them. */
  public enum Phase {
    LOAD("-load"),
    RUN("-t");

    private final String flag;

    Phase(String flag) {
      this.flag = flag;
    }
  }

  /**
   * Runs one phase. Progress is written to standard error.
   *
   * @param export file for YCSB's measurements
   * @param json whether to write the measurements as JSON instead of text
   * @return the exit code of the process, or 1 if it ended without measurements
   */
  public int run(Phase phase, Path export, boolean json) throws IOException, InterruptedException {
    return run(phase, export, json, YcsbBinding.quorate(placement, security));
  }

  /** Same as {@link #run(Phase, Path, boolean)} with another binding. */
  int run(Phase phase, Path export, boolean json, YcsbBinding binding)
      throws IOException, InterruptedException {
    return run(phase, export, json, binding, System.err::println);
  }

  /** Passes each line of the client's standard error to {@code progress}. */
  int run(Phase phase, Path export, boolean json, YcsbBinding binding, Consumer<String> progress)
      throws IOException, InterruptedException {
    Path properties = Files.createTempFile("quorate-ycsb", ".properties");
    try {
      try (OutputStream out = Files.newOutputStream(properties)) {
        properties(phase, export, json, binding).store(out, null);
      }
      List<String> command = new ArrayList<>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.add("-Xmx512m");
      command.addAll(binding.options());
      if (Runtime.version().feature() >= 24) {
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("--sun-misc-unsafe-memory-access=allow");
      }
      command.addAll(List.of("-cp", binding.classPath(), "site.ycsb.Client", phase.flag, "-s"));
      command.addAll(List.of("-db", binding.type(), "-P", properties.toString()));
      Process client =
          new ProcessBuilder(command).redirectOutput(new File("/dev/null")).start();
      Thread reaper = new Thread(client::destroy, "ycsb-reaper");
      Runtime.getRuntime().addShutdownHook(reaper);
      try (BufferedReader errors = client.errorReader()) {
        errors.lines().forEach(progress);
        int code = client.waitFor();
        // After an exception in a binding, YCSB's client exits with 0 and exports nothing.
        return code == 0 && export.toFile().length() == 0 ? 1 : code;
      } finally {
        Runtime.getRuntime().removeShutdownHook(reaper);
      }
    } finally {
      Files.deleteIfExists(properties);
    }
  }

  /**
   * Returns the limit for YCSB, which runs no operation with 0. Workload E draws from all keys that
   * so many operations could insert, until it finds one that exists. With a huge limit it would
   * measure only this search.
   */
  private long operationCount() {
    if (operations > 0) {
      return operations;
    }
    return workload == YcsbWorkload.E && seconds > 0
        ? Math.min(Integer.MAX_VALUE, seconds * SCANS_PER_SECOND_MAX)
        : Integer.MAX_VALUE;
  }

  private Properties properties(Phase phase, Path export, boolean json, YcsbBinding binding) {
    Properties all = workload.properties();
    all.setProperty("recordcount", Long.toString(records));
    all.setProperty("operationcount", Long.toString(operationCount()));
    if (seconds > 0 && phase == Phase.RUN) {
      all.setProperty("maxexecutiontime", Long.toString(seconds));
    }
    all.setProperty("threadcount", Integer.toString(threads));
    all.setProperty("target", Long.toString(rate));
    // Without retries, a load thread stops at its first failure, and the rest of its records is
    // never written.
    all.setProperty("core_workload_insertion_retry_limit", "3");
    all.setProperty("fieldcount", "1");
    all.setProperty("fieldlength", Integer.toString(fieldBytes));
    all.setProperty("writeallfields", "true");
    all.setProperty("measurementtype", "hdrhistogram");
    all.setProperty("hdrhistogram.percentiles", "50,90,95,99,99.9");
    all.setProperty("status.interval", Integer.toString(STATUS_SECONDS));
    all.setProperty("exportfile", export.toString());
    all.setProperty(
        "exporter",
        json
            ? "site.ycsb.measurements.exporter.JSONArrayMeasurementsExporter"
            : "site.ycsb.measurements.exporter.TextMeasurementsExporter");
    binding.properties().forEach(all::setProperty);
    return all;
  }
}
