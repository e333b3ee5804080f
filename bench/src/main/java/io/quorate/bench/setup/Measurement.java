package io.quorate.bench.setup;

import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * Options for the duration and the output of a measurement. Filled in by picocli and read by the
 * command that owns it.
 */
public final class Measurement {
  @Option(
      names = "--seconds",
      defaultValue = "10",
      description = "Seconds to measure (default ${DEFAULT-VALUE}).")
  private long seconds;

  @Option(
      names = "--warmup",
      defaultValue = "5",
      description = "Warm-up seconds before the measurement (default ${DEFAULT-VALUE}).")
  private long warmUp;

  @Option(
      names = "--pids",
      split = ",",
      description = "Ids of the server processes whose CPU time and memory are measured (Linux).")
  private List<Long> pids = List.of();

  @Option(names = "--json", description = "Print one JSON line per run.")
  private boolean json;

  public Duration time() {
    return Duration.ofSeconds(seconds);
  }

  public Duration warmUp() {
    return Duration.ofSeconds(warmUp);
  }

  public List<Long> pids() {
    return pids;
  }

  public boolean json() {
    return json;
  }
}
