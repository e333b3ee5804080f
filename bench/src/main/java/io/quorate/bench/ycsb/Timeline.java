package io.quorate.bench.ycsb;

import io.quorate.bench.chart.Sample;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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
  private final List<Sample> successes = new ArrayList<>();

  /** Changes of the number of stores, by seconds since 1970. */
  private final List<Sample> stores = new ArrayList<>();

  private long startMillis = System.currentTimeMillis();
  private long measuredSuccesses;

  /** The end of the warm-up; infinite until then. */
  private double from;

  private double to;

  /** @param withParts whether each read-modify-write is also added as a read and as an update */
  Timeline(boolean withWarmup, boolean withParts) {
    this.from = withWarmup ? Double.POSITIVE_INFINITY : 0;
    this.withParts = withParts;
  }

  /** Sets the time of the first operation. */
  synchronized void start(long epochMillis) {
    startMillis = epochMillis;
  }

  /**
   * Adds the latencies of the operations that ended in an interval. The intervals of a kind must
   * arrive in order.
   */
  synchronized void add(String kind, double start, double end, Histogram micros) {
    long count = micros.getTotalCount();
    long operations = weight(kind) * count;
    successes.add(new Sample(end, (double) operations));
    if (end - start >= MIN_POINT_SECONDS && YcsbText.isLatency(kind)) {
      points
          .computeIfAbsent(kind, first -> new ArrayList<>())
          .add(new Point(end, count / (end - start), millis(micros, 50), millis(micros, 99)));
    }
    if (start >= from) {
      to = Math.max(to, end);
      if (count > 0) {
        measuredSuccesses += operations;
        measured.computeIfAbsent(kind, first -> new Histogram(3)).add(micros);
      }
    }
  }

  /** Returns what a measurement adds to the number of successful operations. */
  int weight(String kind) {
    if (kind.equals(READ_MODIFY_WRITE)) {
      return withParts ? -1 : 1;
    }
    return SINGLE_OPERATIONS.contains(kind) ? 1 : 0;
  }

  /** Returns whether a kind of measurement has failed operations. */
  static boolean isFailure(String kind) {
    return !kind.equals(READ_MODIFY_WRITE)
        && SINGLE_OPERATIONS.stream().anyMatch(operation -> kind.startsWith(operation + "-"));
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

  /** Lets the intervals from this time on count for the totals. */
  synchronized void endWarmup(double second) {
    from = second;
  }

  synchronized boolean hasMeasurements() {
    return measured.keySet().stream().anyMatch(YcsbText::isLatency);
  }

  synchronized long warmupSeconds() {
    return Math.round(from);
  }

  synchronized double measuredSeconds() {
    return to - from;
  }

  /** Returns the successful operations per second after the warm-up. */
  synchronized double measuredRate() {
    return Math.max(0, measuredSuccesses) / measuredSeconds();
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
    StringBuilder text = new StringBuilder()
        .append(YcsbText.line("OVERALL", "RunTime(ms)", Math.round(measuredSeconds() * 1000)))
        .append(YcsbText.line("OVERALL", "Throughput(ops/sec)", measuredRate()));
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
