package io.quorate.bench.load;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.generator.LoadGenerator;
import io.quorate.concurrent.TaskScheduler;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * Records a long load per second and per minute, as lines of JSON. Owned by one command, which may
 * read the results after {@link #finish}.
 */
final class Series implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int SECONDS_PER_MINUTE = 60;

  private final PrintWriter out;
  private final LoadGenerator load;
  private final TaskScheduler ticks = new TaskScheduler("series");
  private final Histogram minute = new Histogram(3);
  private final Histogram all = new Histogram(3);
  private final List<Long> perSecond = new ArrayList<>();
  private final List<Long> minuteP99Micros = new ArrayList<>();
  private long seconds;
  private long silentSeconds;
  private long failuresBefore;
  private long operations;

  Series(LoadGenerator load, Writer lines) {
    this.load = load;
    out = new PrintWriter(lines);
  }

  void start() {
    long began = System.nanoTime();
    ticks
        .task("line of the series", this::tick)
        .every(() -> Duration.ofSeconds(seconds + 1).minusNanos(System.nanoTime() - began));
  }

  /** Ends the last second. */
  void finish() {
    ticks.close();
    tick();
  }

  /** Ends the current second. */
  private void tick() {
    Histogram second = load.interval();
    seconds++;
    operations += second.getTotalCount();
    if (second.getTotalCount() == 0) {
      silentSeconds++;
    }
    minute.add(second);
    all.add(second);
    perSecond.add(second.getTotalCount());
    line("second", seconds, second);
    if (seconds % SECONDS_PER_MINUTE == 0) {
      minuteP99Micros.add(minute.getValueAtPercentile(99) / 1000);
      line("minute", seconds / SECONDS_PER_MINUTE, minute);
      minute.reset();
    }
  }

  private void line(String unit, long number, Histogram span) {
    long failed = load.errors();
    ObjectNode line = JSON.createObjectNode();
    line.put(unit, number).put("ops", span.getTotalCount());
    if (unit.equals("second")) {
      line.put("errors", failed - failuresBefore);
      failuresBefore = failed;
    }
    line.put("p50us", span.getValueAtPercentile(50) / 1000);
    line.put("p99us", span.getValueAtPercentile(99) / 1000);
    line.put("maxUs", span.getMaxValue() / 1000);
    out.println(line);
    out.flush();
  }

  /**
   * Returns the summary: median and maximum of the p99 of full minutes, errors, and seconds without
   * a response.
   */
  String summary() {
    List<Long> sorted = minuteP99Micros.stream().sorted().toList();
    long median = sorted.isEmpty() ? 0 : sorted.get(sorted.size() / 2);
    long worst = sorted.isEmpty() ? 0 : sorted.get(sorted.size() - 1);
    ObjectNode line = JSON.createObjectNode();
    line.put("operations", operations).put("seconds", seconds).put("errors", load.errors());
    line.put("secondsWithoutSuccess", silentSeconds).put("minutes", sorted.size());
    line.put("minuteP99MedianUs", median).put("minuteP99WorstUs", worst);
    line.put("worstByMedian", median == 0 ? 0 : Math.round(100.0 * worst / median) / 100.0);
    tenths(perSecond).forEach(line.putArray("perSecondByTenth")::add);
    return line.toString();
  }

  Histogram latency() {
    return all;
  }

  /** Returns the rate of each tenth of the operations, from the operations of each second. */
  static List<Long> tenths(List<Long> perSecond) {
    double tenth = perSecond.stream().mapToLong(Long::longValue).sum() / 10.0;
    List<Long> rates = new ArrayList<>();
    double start = 0;
    long before = 0;
    for (int second = 0; second < perSecond.size(); second++) {
      long count = perSecond.get(second);
      while (count > 0
          && rates.size() < 10
          && before + count >= Math.floor((rates.size() + 1) * tenth)) {
        double end = second + ((rates.size() + 1) * tenth - before) / count;
        rates.add(Math.round(tenth / (end - start)));
        start = end;
      }
      before += count;
    }
    return rates;
  }

  @Override
  public void close() {
    ticks.close();
    out.close();
  }
}
