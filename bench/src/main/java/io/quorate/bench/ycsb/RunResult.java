package io.quorate.bench.ycsb;

import io.quorate.bench.chart.Sample;
import io.quorate.bench.ycsb.Timeline.Point;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a page shows of one phase. The page also holds it as JSON, under these names.
 *
 * @param table the measurements as the command prints them
 * @param rate successful operations per second, of all kinds
 * @param kinds rate and latency by kind of operation
 * @param stores the number of stores at the start, and each change; NaN while it is unknown
 */
record RunResult(
    String name,
    Map<String, String> settings,
    String table,
    long warmupSeconds,
    List<Sample> rate,
    Map<String, List<Point>> kinds,
    List<Sample> stores) {
  static RunResult of(String name, Map<String, String> settings, String table, Timeline timeline) {
    return new RunResult(
        name,
        new TreeMap<>(settings),
        table,
        timeline.warmupSeconds(),
        timeline.totalRate(),
        timeline.points(),
        timeline.stores());
  }

  /** Returns the time of the last measurement. */
  double seconds() {
    return rate.isEmpty() ? 0 : rate.get(rate.size() - 1).second();
  }
}
