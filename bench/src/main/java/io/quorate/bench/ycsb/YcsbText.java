package io.quorate.bench.ycsb;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Converts the output of YCSB's client into progress lines and a table. Pure. */
final class YcsbText {
  private static final Pattern STATUS =
      Pattern.compile(".*? (\\d+) sec: (\\d+) operations;(?: (\\d+)[\\d.,]* current ops/sec)?.*");
  private static final Pattern NOISE = Pattern.compile(
      "|DBWrapper: .*|Command line: .*|YCSB Client.*|Loading workload.*|Starting test.*"
          + "|Maximum execution time specified.*|Maximum time elapsed.*|Stop requested.*|Still waiting for thread.*|Could not wait until max.*");
  private static final Pattern MEASUREMENT = Pattern.compile("\\[([^]]+)], ([^,]+), (\\S+)");
  private static final List<String> LATENCIES = List.of(
      "AverageLatency(us)",
      "50thPercentileLatency(us)",
      "99thPercentileLatency(us)",
      "99.9PercentileLatency(us)",
      "MaxLatency(us)");
  private static final String ROW = "%-18s %11s %9s %9s %9s %9s %9s%n";

  private YcsbText() {}

  /**
   * Returns what to show for a line of YCSB's standard error. Unknown lines, such as errors, are
   * kept.
   */
  static Optional<String> progress(String line) {
    Matcher status = STATUS.matcher(line);
    if (status.matches()) {
      return Optional.ofNullable(status.group(3))
          .map(rate ->
              status.group(1) + " s: " + status.group(2) + " operations, " + rate + " per second");
    }
    return NOISE.matcher(line.strip()).matches() ? Optional.empty() : Optional.of(line);
  }

  /** Returns one measurement as YCSB exports it. */
  static String line(String kind, String name, Number value) {
    return "[" + kind + "], " + name + ", " + value + "\n";
  }

  /** Returns the exported lines that count successes and failures. */
  static String results(String exported) {
    return exported
        .lines()
        .filter(line -> line.contains(", Return="))
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  /** Returns a table of the measurements that YCSB has exported as text. */
  static String table(String exported) {
    Map<String, Map<String, Double>> kinds = new LinkedHashMap<>();
    for (String line : exported.lines().toList()) {
      Matcher parts = MEASUREMENT.matcher(line);
      if (parts.matches()) {
        kinds
            .computeIfAbsent(parts.group(1), kind -> new LinkedHashMap<>())
            .put(parts.group(2), Double.valueOf(parts.group(3)));
      }
    }
    Map<String, Double> overall = kinds.get("OVERALL");
    if (overall == null) {
      return exported;
    }
    StringBuilder table = new StringBuilder(String.format(
        ROW, "operation", "count", "mean ms", "p50 ms", "p99 ms", "p99.9 ms", "max ms"));
    StringBuilder failures = new StringBuilder();
    kinds.forEach((kind, values) -> {
      long count = values.getOrDefault("Operations", 0.0).longValue();
      if (count > 0 && !kind.equals("CLEANUP")) {
        List<Object> cells = new ArrayList<>(List.of(kind.toLowerCase(Locale.ROOT), count));
        LATENCIES.forEach(name -> cells.add(
            String.format(Locale.ROOT, "%.2f", values.getOrDefault(name, Double.NaN) / 1000)));
        table.append(String.format(ROW, cells.toArray()));
      }
      values.forEach((name, value) -> {
        if (name.startsWith("Return=") && !name.equals("Return=OK")) {
          failures.append(String.format(
              Locale.ROOT,
              "%s failed: %d with %s%n",
              kind.toLowerCase(Locale.ROOT),
              value.longValue(),
              name));
        }
      });
    });
    return table
        .append(failures)
        .append(String.format(
            Locale.ROOT,
            "%.0f operations per second for %.1f s%n",
            overall.getOrDefault("Throughput(ops/sec)", 0.0),
            overall.getOrDefault("RunTime(ms)", 0.0) / 1000))
        .toString();
  }
}
