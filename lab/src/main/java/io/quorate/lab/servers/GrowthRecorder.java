package io.quorate.lab.servers;

import io.quorate.bench.chart.Chart;
import io.quorate.bench.chart.Chart.Line;
import io.quorate.bench.chart.Chart.Mark;
import io.quorate.bench.chart.Chart.Panel;
import io.quorate.bench.chart.Sample;
import io.quorate.bench.generator.LoadGenerator;
import io.quorate.soak.time.Waits;
import java.io.File;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** Records the disks of four servers and a client's latency over time. Not thread-safe. */
final class GrowthRecorder {
  /** Each point of the chart has the requests of so many seconds. */
  private static final int POINT_SECONDS = 5;

  private final ServerProcesses servers;
  private final LoadGenerator client;
  private final long startNanos = System.nanoTime();
  private final List<Line> disks = IntStream.rangeClosed(0, ServerProcesses.INITIAL)
      .mapToObj(server -> line("server " + (server + 1), server))
      .toList();
  private final Line median = line("median", 0);
  private final Line p99 = line("99th percentile", 1);
  private final List<Mark> marks = new ArrayList<>();

  /** The latencies in nanoseconds, by the second at which their interval ends. */
  private final TreeMap<Double, Histogram> latencies = new TreeMap<>();

  private double lastPoint;

  GrowthRecorder(ServerProcesses servers, LoadGenerator client) {
    this.servers = servers;
    this.client = client;
  }

  private static Line line(String name, int color) {
    return new Line(name, Chart.color(color), "none", new ArrayList<>());
  }

  /** Returns the seconds since the start. */
  double now() {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  /** Waits for a second, and records it. */
  void recordSecond() {
    Waits.pause(Duration.ofSeconds(1));
    servers.requireNoFailure();
    double now = now();
    Histogram interval = new Histogram(2);
    interval.add(client.interval());
    latencies.put(now, interval);
    if (now - lastPoint >= POINT_SECONDS) {
      median.samples().add(new Sample(now, millis(lastPoint, now, 50)));
      p99.samples().add(new Sample(now, millis(lastPoint, now, 99)));
      for (int server = 0; server < disks.size(); server++) {
        disks.get(server).samples().add(new Sample(now, diskBytes(server) / 1e9));
      }
      lastPoint = now;
    }
  }

  void recordUntil(double second) {
    while (now() < second) {
      recordSecond();
    }
  }

  void mark(double second, String text) {
    marks.add(new Mark(second, text, "#777"));
    System.err.printf(Locale.ROOT, "%.0f s: %s%n", second, text);
  }

  /** Returns a percentile of the latency between two times; NaN if no request has succeeded. */
  double millis(double from, double to, double percentile) {
    Histogram sum = new Histogram(2);
    latencies.subMap(from, false, to, true).values().forEach(sum::add);
    return sum.getTotalCount() == 0 ? Double.NaN : sum.getValueAtPercentile(percentile) / 1e6;
  }

  long diskBytes(int server) {
    return size(servers.dataDirectory(server).toFile());
  }

  /** Unlike {@link Files#walk}, this accepts that files are deleted meanwhile. */
  private static long size(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(GrowthRecorder::size).sum();
  }

  String picture() {
    return new Chart(now(), 0)
        .picture(
            List.of(
                new Panel("Disk in GB", disks),
                new Panel("Client's latency in ms", List.of(median, p99))),
            marks);
  }
}
