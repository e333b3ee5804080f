package io.quorate.bench.ycsb;

import io.quorate.bench.chart.Sample;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;

/**
 * The rate, the latency and the number of stores over the time of a phase, and the totals after its
 * warm-up. Times count from its start. Thread-safe.
 */
final class Timeline {
  static final String READ_MODIFY_WRITE = "READ-MODIFY-WRITE";

  /** YCSB also measures failed operations, checks and its own JVM, under other names. */
  private static final Set<String> SINGLE_OPERATIONS =
      Set.of("READ", "UPDATE", "INSERT", "SCAN", "DELETE");

  /** An operation, and the name of its failure if it has failed. */
  private static final Pattern RESULT = Pattern.compile(
      "(" + READ_MODIFY_WRITE + "|" + String.join("|", SINGLE_OPERATIONS) + ")(?:-(.+))?");

  /** Intervals last a second, and need not begin exactly at the end of the warm-up. */
  private static final double MAX_OVERLAP_SECONDS = 0.5;

  /** The rate in a shorter interval would be mostly chance. */
  private static final double MIN_POINT_SECONDS = 0.5;

  /**
   * One kind of operation in the interval that ends at {@code second}. The latencies are NaN if no
   * operation has ended in it.
   */
  record Point(double second, double rate, double medianMillis, double p99Millis) {}

  private final boolean withParts;
  private final Map<String, List<Point>> points = new TreeMap<>();
  private final Map<String, Histogram> measured = new TreeMap<>();
  private final Map<String, Long> counts = new TreeMap<>();
  private final List<Sample> successes = new ArrayList<>();

  /** Changes of the number of stores, by seconds since 1970. */
  private final List<Sample> stores = new ArrayList<>();

  private long startMillis = System.currentTimeMillis();
  private long warmupSeconds;
  private long measuredSuccesses;
  private double from = Double.POSITIVE_INFINITY;
  private double to;
  private boolean respondedInWarmup;

  /** @param withParts whether each read-modify-write is also added as a read and as an update */
  Timeline(long warmupSeconds, boolean withParts) {
    this.warmupSeconds = warmupSeconds;
    this.withParts = withParts;
  }

  /** Marks the time of the first operation. */
  synchronized void start() {
    startMillis = System.currentTimeMillis();
  }

  /** Converts a time of the wall clock, which YCSB's process shares with this one. */
  synchronized double secondOf(long epochMillis) {
    return (epochMillis - startMillis) / 1e3;
  }

  /**
   * Adds the latencies of the operations that ended in an interval. The intervals of a kind must
   * arrive in order.
   */
  synchronized void add(String kind, double start, double end, Histogram micros) {
    long count = micros.getTotalCount();
    long operations = weight(kind) * count;
    counts.merge(kind, count, Long::sum);
    if (start <= warmupSeconds) {
      respondedInWarmup = true;
    }
    successes.add(new Sample(end, (double) operations));
    if (end - start >= MIN_POINT_SECONDS) {
      points
          .computeIfAbsent(kind, first -> new ArrayList<>())
          .add(new Point(end, count / (end - start), millis(micros, 50), millis(micros, 99)));
    }
    if (warmupSeconds == 0 || start >= warmupSeconds - MAX_OVERLAP_SECONDS) {
      from = Math.min(from, start);
      if (count > 0) {
        to = Math.max(to, end);
        measuredSuccesses += operations;
        measured.computeIfAbsent(kind, first -> new Histogram(3)).add(micros);
      }
    }
  }

  /** Returns what a measurement adds to the number of successful operations. */
  private int weight(String kind) {
    if (kind.equals(READ_MODIFY_WRITE)) {
      return withParts ? -1 : 1;
    }
    return SINGLE_OPERATIONS.contains(kind) ? 1 : 0;
  }

  private static double millis(Histogram micros, double percentile) {
    return micros.getTotalCount() == 0 ? Double.NaN : micros.getValueAtPercentile(percentile) / 1e3;
  }

  /** Records the number of stores at a time of the wall clock. It is NaN if it is unknown. */
  synchronized void addStores(long epochMillis, double count) {
    if (stores.isEmpty() || Double.compare(stores.get(stores.size() - 1).value(), count) != 0) {
      stores.add(new Sample(epochMillis / 1e3, count));
    }
  }

  /** Returns the number of stores at the start, and each later change. */
  synchronized List<Sample> stores() {
    List<Sample> changes = new ArrayList<>();
    for (Sample change : stores) {
      double second = Math.max(0, change.second() - startMillis / 1e3);
      if (second == 0) {
        changes.clear();
      }
      changes.add(new Sample(second, change.value()));
    }
    return changes;
  }

  /** Shortens the warm-up. No later interval may have been added. */
  synchronized void endWarmup(long second) {
    warmupSeconds = second;
  }

  synchronized boolean hasMeasurements() {
    return !measured.isEmpty();
  }

  /**
   * Returns the counts of successes and failures, with those of the warm-up, in YCSB's text format.
   */
  synchronized String results() {
    StringBuilder text = new StringBuilder();
    counts.forEach((kind, count) -> {
      Matcher result = RESULT.matcher(kind);
      if (count > 0 && result.matches()) {
        text.append(YcsbText.line(
            result.group(1), result.group(2) == null ? "Return=OK" : "Return=ERROR", count));
      }
    });
    return text.toString();
  }

  synchronized long warmupSeconds() {
    return warmupSeconds;
  }

  synchronized Map<String, List<Point>> points() {
    Map<String, List<Point>> copy = new TreeMap<>(points);
    copy.replaceAll((kind, line) -> List.copyOf(line));
    return copy;
  }

  /** Returns the successful operations per second, of all kinds together. */
  synchronized List<Sample> totalRate() {
    successes.sort(Comparator.comparingDouble(Sample::second));
    List<Sample> rates = new ArrayList<>();
    double start = 0;
    double count = 0;
    for (int i = 0; i < successes.size(); i++) {
      double end = successes.get(i).second();
      count += successes.get(i).value();
      // The intervals of the kinds end at nearly the same time.
      boolean last =
          i + 1 == successes.size() || successes.get(i + 1).second() - end >= MIN_POINT_SECONDS / 2;
      if (last && end - start >= MIN_POINT_SECONDS) {
        rates.add(new Sample(end, Math.max(0, count) / (end - start)));
        start = end;
        count = 0;
      }
    }
    return rates;
  }

  /**
   * Returns the totals after the warm-up in YCSB's text format, without the counts of results.
   *
   * @throws IllegalStateException if nothing was measured
   */
  synchronized String export(List<Double> percentiles) {
    if (measured.isEmpty()) {
      throw new IllegalStateException("no operation was measured; let the run last longer");
    }
    // YCSB's intervals begin with the first response, so they omit a stall before it.
    double seconds = to - (respondedInWarmup ? from : (double) warmupSeconds);
    StringBuilder text = new StringBuilder()
        .append(YcsbText.line("OVERALL", "RunTime(ms)", Math.round(seconds * 1000)))
        .append(YcsbText.line("OVERALL", "Throughput(ops/sec)", measuredSuccesses / seconds));
    measured.forEach((kind, micros) -> {
      text.append(YcsbText.line(kind, "Operations", micros.getTotalCount()))
          .append(YcsbText.line(kind, "AverageLatency(us)", micros.getMean()))
          .append(YcsbText.line(kind, "MaxLatency(us)", micros.getMaxValue()));
      percentiles.forEach(percentile -> text.append(YcsbText.line(
          kind, YcsbText.latencyName(percentile), micros.getValueAtPercentile(percentile))));
    });
    return text.toString();
  }
}
