package io.quorate.bench.ycsb;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts the output of YCSB's client into progress lines and a table. Pure. */
final class YcsbText {
  private static final Pattern STATUS =
      Pattern.compile(".*? (\\d+) sec: (\\d+) operations;(?: (\\d+)[\\d.,]* current ops/sec)?.*");
  private static final Pattern NOISE = Pattern.compile(
      "|DBWrapper: .*|Command line: .*|YCSB Client.*|Loading workload.*|Starting test.*"
          + "|Maximum execution time specified.*|Maximum time elapsed.*|Stop requested.*|Still waiting for thread.*|Could not wait until max.*");
  private static final Pattern MEASUREMENT = Pattern.compile("\\[([^]]+)], ([^,]+), (\\S+)");
  private static final Pattern FAILURE = Pattern.compile("Return=(?!OK)");
  private static final String OPERATION = "\\[(?:Hdr)?(?:READ|UPDATE|INSERT|SCAN|DELETE)";

  /** In both patterns, the first group is present for failed operations, and the second counts. */
  private static final Pattern STATUS_COUNT =
      Pattern.compile(OPERATION + "(-(?!MODIFY)\\w+)?: Count=(\\d+)");

  private static final Pattern RESULT_COUNT =
      Pattern.compile(OPERATION + "], Return=(?:OK|(\\w+)), (\\d+)");
  private static final Pattern RATE =
      Pattern.compile("(?<=\\[OVERALL], Throughput\\(ops/sec\\), )\\S+");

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

  /**
   * A status line: the operations since the start, and the successful ones per second of the last
   * interval.
   */
  record Status(long second, long operations, long rate) {}

  private YcsbText() {}

  /** Returns an empty value for other lines, and for a status without a rate. */
  static Optional<Status> status(String line) {
    Matcher status = STATUS.matcher(line);
    return status.matches() && status.group(3) != null
        ? Optional.of(new Status(
            Long.parseLong(status.group(1)),
            Long.parseLong(status.group(2)),
            Math.round(Long.parseLong(status.group(3)) * successfulShare(STATUS_COUNT, line))))
        : Optional.empty();
  }

  /** Returns what YCSB has exported for a run, with a rate that omits the failed operations. */
  static String withRateOfSuccesses(String exported) {
    double share = successfulShare(RESULT_COUNT, exported);
    return RATE.matcher(exported)
        .replaceFirst(rate -> Double.toString(Double.parseDouble(rate.group()) * share));
  }

  private static double successfulShare(Pattern counts, String text) {
    long all = 0;
    long failed = 0;
    for (MatchResult kind : counts.matcher(text).results().toList()) {
      long count = Long.parseLong(kind.group(2));
      all += count;
      failed += kind.group(1) == null ? 0 : count;
    }
    return failed == 0 ? 1 : (double) (all - failed) / all;
  }

  /** Removes the prefix that YCSB gives a kind when it measures in two ways at once. */
  static String plainKind(String kind) {
    return kind.replaceFirst("^Hdr", "");
  }

  /** Returns whether a kind of measurement is the latency of the workload's operations. */
  static boolean isLatency(String kind) {
    return !kind.endsWith("CLEANUP")
        && !kind.startsWith("Bucket")
        && !JVM_SAMPLES.containsKey(kind);
  }

  /**
   * Returns what to show for a line of YCSB's standard error. Unknown lines, such as errors, are
   * kept.
   */
  static Optional<String> progress(String line, Phase phase) {
    if (isStatus(line)) {
      return status(line).map(at -> phase.progress(at.second(), at.operations(), at.rate()));
    }
    return NOISE.matcher(line.strip()).matches() ? Optional.empty() : Optional.of(line);
  }

  static boolean isStatus(String line) {
    return STATUS.matcher(line).matches();
  }

  static boolean hasSuccess(String exported) {
    return exported.contains("Return=OK");
  }

  static boolean hasFailure(String exported) {
    return FAILURE.matcher(exported).find();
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

  /** Returns the exported lines that count successes and failures, or describe the JVM. */
  static String results(String exported) {
    return exported
        .lines()
        .filter(line -> line.contains(", Return=")
            || JVM_SAMPLES.keySet().stream().anyMatch(kind -> line.startsWith("[" + kind + "]")))
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  /**
   * Returns a table of the measurements that YCSB has exported as text.
   *
   * @param updates describes the requests of an update, if they are known
   */
  static String table(String exported, List<Double> percentiles, Optional<String> updates) {
    Map<String, Map<String, Double>> kinds = new LinkedHashMap<>();
    for (String line : exported.lines().toList()) {
      Matcher parts = MEASUREMENT.matcher(line);
      if (parts.matches()) {
        kinds
            .computeIfAbsent(plainKind(parts.group(1)), kind -> new LinkedHashMap<>())
            .put(parts.group(2), Double.valueOf(parts.group(3)));
      }
    }
    Map<String, Double> overall = kinds.get("OVERALL");
    if (overall == null) {
      return exported;
    }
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
