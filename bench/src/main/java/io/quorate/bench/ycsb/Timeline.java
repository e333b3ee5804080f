package io.quorate.bench.ycsb;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/**
 * The rate and latency of a run over time, and their totals after the warm-up. Times count from its
 * start. Thread-safe.
 */
final class Timeline {
  static final String READ_MODIFY_WRITE = "READ-MODIFY-WRITE";

  /** The rate in a shorter interval would be mostly chance. */
  private static final double MIN_POINT_SECONDS = 0.5;

  /**
   * One kind of operation in the interval that ends at {@code second}. The latencies are NaN if no
   * operation has ended in it.
   */
  record Point(double second, double rate, double medianMillis, double p99Millis) {}

  private final long warmupSeconds;
  private final Map<String, List<Point>> points = new TreeMap<>();
  private final Map<String, Histogram> measured = new TreeMap<>();
  private double from = Double.POSITIVE_INFINITY;
  private double to;

  Timeline(long warmupSeconds) {
    this.warmupSeconds = warmupSeconds;
  }

  /**
   * Adds the latencies of the operations that ended in an interval. The intervals of a kind must
   * arrive in order.
   */
  synchronized void add(String kind, double start, double end, Histogram micros) {
    long count = micros.getTotalCount();
    if (end - start >= MIN_POINT_SECONDS) {
      points
          .computeIfAbsent(kind, first -> new ArrayList<>())
          .add(new Point(end, count / (end - start), millis(micros, 50), millis(micros, 99)));
    }
    if ((start + end) / 2 >= warmupSeconds) {
      from = Math.min(from, start);
      if (count > 0) {
        to = Math.max(to, end);
        measured.computeIfAbsent(kind, first -> new Histogram(3)).add(micros);
      }
    }
  }

  private static double millis(Histogram micros, double percentile) {
    return micros.getTotalCount() == 0 ? Double.NaN : micros.getValueAtPercentile(percentile) / 1e3;
  }

  long warmupSeconds() {
    return warmupSeconds;
  }

  synchronized Map<String, List<Point>> points() {
    Map<String, List<Point>> copy = new TreeMap<>(points);
    copy.replaceAll((kind, line) -> List.copyOf(line));
    return copy;
  }

  /**
   * Returns the totals after the warm-up in YCSB's text format, without the counts of results.
   *
   * @param withParts whether each read-modify-write was also added as a read and as an update
   * @throws IllegalStateException if nothing was measured
   */
  synchronized String export(boolean withParts) {
    if (measured.isEmpty()) {
      throw new IllegalStateException("no operation was measured; let the run last longer");
    }
    long operations =
        measured.values().stream().mapToLong(Histogram::getTotalCount).sum();
    Histogram composed = measured.get(READ_MODIFY_WRITE);
    if (withParts && composed != null) {
      operations -= 2 * composed.getTotalCount();
    }
    StringBuilder text = new StringBuilder()
        .append(YcsbText.line("OVERALL", "RunTime(ms)", Math.round((to - from) * 1000)))
        .append(YcsbText.line("OVERALL", "Throughput(ops/sec)", operations / (to - from)));
    measured.forEach((kind, micros) -> text.append(
            YcsbText.line(kind, "Operations", micros.getTotalCount()))
        .append(YcsbText.line(kind, "AverageLatency(us)", micros.getMean()))
        .append(YcsbText.line(kind, "MaxLatency(us)", micros.getMaxValue()))
        .append(YcsbText.line(kind, "50thPercentileLatency(us)", micros.getValueAtPercentile(50)))
        .append(YcsbText.line(kind, "99thPercentileLatency(us)", micros.getValueAtPercentile(99)))
        .append(
            YcsbText.line(kind, "99.9PercentileLatency(us)", micros.getValueAtPercentile(99.9))));
    return text.toString();
  }
}
