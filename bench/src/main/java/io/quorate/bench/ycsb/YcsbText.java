package io.quorate.bench.ycsb;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts measurements in YCSB's text format into tables. Pure. */
final class YcsbText {
  private static final Pattern MEASUREMENT = Pattern.compile("\\[([^]]+)], ([^,]+), (\\S+)");
  private static final Pattern RATE =
      Pattern.compile("(?m)^(\\d+) operations per second for (\\S+) s$");

  /** What {@code measurement.trackjvm} samples. YCSB exports these values as latencies. */
  private static final Map<String, String> JVM_SAMPLES = Map.of(
      "THREAD_COUNT",
      "threads",
      "USED_MEM_MB",
      "heap in MB",
      "SYS_LOAD_AVG",
      "load average",
      "GCS",
      "collections per interval",
      "GCS_TIME",
      "ms of collections per interval");

  private YcsbText() {}

  /** Returns whether a kind of measurement is the latency of the workload's operations. */
  static boolean isLatency(String kind) {
    return !JVM_SAMPLES.containsKey(kind);
  }

  /** Returns a table with the rate of each run. */
  static String rates(List<RunResult> runs) {
    int width = runs.stream().mapToInt(run -> run.name().length()).max().orElse(0);
    String row = "%-" + Math.max(3, width) + "s %22s %9s%n";
    StringBuilder table = new StringBuilder(
        String.format(Locale.ROOT, row, "run", "operations per second", "seconds"));
    for (RunResult run : runs) {
      RATE.matcher(run.table())
          .results()
          .forEach(rate -> table.append(
              String.format(Locale.ROOT, row, run.name(), rate.group(1), rate.group(2))));
    }
    return table.toString();
  }

  /** Returns YCSB's name for the latency at a percentile. */
  static String latencyName(double percentile) {
    String number = number(percentile);
    String suffix = switch (number.matches("1\\d") ? '0' : number.charAt(number.length() - 1)) {
      case '1' -> "st";
      case '2' -> "nd";
      case '3' -> "rd";
      default -> "th";
    };
    return number + (number.contains(".") ? "" : suffix) + "PercentileLatency(us)";
  }

  private static String number(double percentile) {
    return Double.toString(percentile).replaceFirst("\\.0$", "");
  }

  /** Returns one measurement as YCSB exports it. */
  static String line(String kind, String name, Number value) {
    return "[" + kind + "], " + name + ", " + value + "\n";
  }

  /**
   * Returns a table of the measurements in YCSB's text format.
   *
   * @param updates describes the requests of an update, if they are known
   */
  static String table(String exported, List<Double> percentiles, Optional<String> updates) {
    Map<String, Map<String, Double>> kinds = new LinkedHashMap<>();
    for (String line : exported.lines().toList()) {
      Matcher parts = MEASUREMENT.matcher(line);
      if (parts.matches()) {
        kinds
            .computeIfAbsent(parts.group(1), kind -> new LinkedHashMap<>())
            .put(parts.group(2), Double.valueOf(parts.group(3)));
      }
    }
    Map<String, Double> overall = kinds.getOrDefault("OVERALL", Map.of());
    Map<String, String> columns = columns(percentiles);
    StringBuilder table = new StringBuilder(row("operation", "count", columns.values().stream()));
    StringBuilder failures = new StringBuilder();
    kinds.forEach((kind, values) -> {
      long count = values.getOrDefault("Operations", 0.0).longValue();
      if (count > 0 && isLatency(kind)) {
        table.append(row(
            kind.toLowerCase(Locale.ROOT),
            Long.toString(count),
            columns.keySet().stream()
                .map(name -> values.getOrDefault(name, Double.NaN) / 1000)
                .map(millis -> String.format(Locale.ROOT, "%.2f", millis))));
      }
      values.forEach((name, value) -> {
        if (name.startsWith("Return=") && !name.matches("Return=(BATCHED_)?OK")) {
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
        .append(
            updates.map(rule -> "each update: " + rule + System.lineSeparator()).orElse(""))
        .append(jvmSamples(kinds))
        .append(String.format(
            Locale.ROOT,
            "%.0f operations per second for %.1f s%n",
            overall.getOrDefault("Throughput(ops/sec)", 0.0),
            overall.getOrDefault("RunTime(ms)", 0.0) / 1000))
        .toString();
  }

  private static String jvmSamples(Map<String, Map<String, Double>> kinds) {
    return kinds.entrySet().stream()
        .filter(kind -> JVM_SAMPLES.containsKey(kind.getKey()))
        .map(kind -> String.format(
            Locale.ROOT,
            "client's %s: mean %.0f, max %.0f%n",
            JVM_SAMPLES.get(kind.getKey()),
            kind.getValue().getOrDefault("AverageLatency(us)", Double.NaN),
            kind.getValue().getOrDefault("MaxLatency(us)", Double.NaN)))
        .sorted()
        .collect(Collectors.joining());
  }

  /** Returns the titles of the columns of latencies, by YCSB's names. */
  private static Map<String, String> columns(List<Double> percentiles) {
    Map<String, String> columns = new LinkedHashMap<>();
    columns.put("AverageLatency(us)", "mean ms");
    percentiles.forEach(each -> columns.put(latencyName(each), "p" + number(each) + " ms"));
    columns.put("MaxLatency(us)", "max ms");
    return columns;
  }

  private static String row(String operation, String count, Stream<String> latencies) {
    return String.format("%-18s %11s", operation, count)
        + latencies.map(cell -> String.format(" %9s", cell)).collect(Collectors.joining())
        + System.lineSeparator();
  }
}
