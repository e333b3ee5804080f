package io.quorate.bench.ycsb;

import io.quorate.bench.setup.ScratchDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a phase with YCSB's own client. It has a separate process, because that client exits its
 * process.
 */
record YcsbRun(Phase phase, YcsbBinding binding, String measurementType, RunControl control) {
  private static final String RAW_FILE = "measurement.raw.output_file";

  /** Ctrl-C reaches the client too, possibly before this process. */
  private static final int EXIT_BY_SIGINT = 130;

  /**
   * Runs the phase.
   *
   * @param timeline receives the latencies over time
   * @param errors receives each line of the client's standard error
   * @param rawLatencies receives each latency of {@code measurementtype=raw}, unless it has a file
   * @return what YCSB has exported; empty if its client has failed or was stopped
   */
  String run(@Nullable Timeline timeline, Consumer<String> errors, Writer rawLatencies)
      throws IOException, InterruptedException {
    // Only the user may read this directory. The properties may contain a password.
    try (ScratchDirectory scratch =
        new ScratchDirectory(Files.createTempDirectory("quorate-ycsb"))) {
      Path export = Files.createFile(scratch.path().resolve("export"));
      Path file = scratch.path().resolve("properties");
      IntervalLogs logs = new IntervalLogs(scratch.path());
      Properties properties = properties(export);
      Path raw = Files.createFile(scratch.path().resolve("raw"));
      properties.putIfAbsent(RAW_FILE, raw.toString());
      if (timeline != null) {
        logs.enableIn(properties);
      }
      try (OutputStream out = Files.newOutputStream(file)) {
        properties.store(out, null);
      }
      AtomicBoolean started = new AtomicBoolean();
      int code = execute(command(file), line -> {
        // The first status line follows the connection of the bindings.
        if (timeline != null && YcsbText.isStatus(line) && !started.getAndSet(true)) {
          timeline.start();
        }
        YcsbText.status(line).ifPresent(at -> control.addRate(at.second(), at.rate()));
        errors.accept(line);
      });
      if (code == EXIT_BY_SIGINT) {
        control.stop();
      }
      try (Reader lines = Files.newBufferedReader(raw)) {
        lines.transferTo(rawLatencies);
      }
      // After an exception in a binding, YCSB's client exits with 0 and exports nothing.
      String exported = code == 0 ? Files.readString(export) : "";
      if (timeline != null && (control.isStopped() || !exported.isEmpty())) {
        logs.addTo(timeline);
      }
      return exported;
    }
  }

  private Properties properties(Path export) {
    Properties all = new Properties();
    // Without retries, a load thread stops at its first failure, and the rest of its records is
    // never written.
    all.setProperty("core_workload_insertion_retry_limit", "3");
    all.setProperty("hdrhistogram.percentiles", "50,90,95,99,99.9");
    // One second makes a second without operations visible.
    all.setProperty("status.interval", "1");
    all.putAll(phase.properties());
    all.putAll(binding.properties());
    all.setProperty("measurementtype", measurementType);
    all.setProperty("exportfile", export.toString());
    return all;
  }

  private List<String> command(Path properties) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-Xmx512m");
    command.addAll(binding.options());

    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.addAll(List.of("-cp", binding.classPath(), "site.ycsb.Client"));
    command.addAll(List.of(phase.isLoad() ? "-load" : "-t", "-s", "-db", binding.type()));
    command.addAll(List.of("-P", properties.toString()));
    return command;
  }

  private int execute(List<String> command, Consumer<String> errors)
      throws IOException, InterruptedException {
    Process client = new ProcessBuilder(command)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
    // Process.destroy would also close the stream that this thread reads.
    control.onStop(client.toHandle()::destroy);
    try (BufferedReader lines = client.errorReader()) {
      lines.lines().forEach(errors);
      return client.waitFor();
    } finally {
      client.destroy();
    }
  }
}
