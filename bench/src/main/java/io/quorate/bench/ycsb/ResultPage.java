package io.quorate.bench.ycsb;

import static io.quorate.bench.chart.Chart.color;
import static io.quorate.bench.chart.Chart.escape;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.bench.chart.Chart;
import io.quorate.bench.chart.Chart.Line;
import io.quorate.bench.chart.Chart.Mark;
import io.quorate.bench.chart.Sample;
import io.quorate.bench.ycsb.Timeline.Point;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Draws runs as one HTML page that needs no other file. The page contains their data, so that pages
 * can be combined later. Used once.
 */
final class ResultPage {

  private static final List<String> DASHES = List.of("none", "7 5", "1 4", "7 4 1 4");
  private static final String DATA = "<script type=\"application/json\" id=\"runs\">";
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);
  private static final String HEAD = """
      <!doctype html>
      <html lang="en">
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width">
      <style>
      body { color: #222; font: 15px system-ui, sans-serif; max-width: 900px; margin: 2em auto; padding: 0 1em }
      h1 { font-size: 22px } h2 { font-size: 16px; margin-bottom: 4px } pre { overflow-x: auto }
      span { display: inline-block; font-size: 13px; margin-right: 1em }
      th, td { padding: 1px 2em 1px 0; text-align: left } .differs { font-weight: bold }
      %s</style>
      """.formatted(Chart.STYLE);

  private final StringBuilder page = new StringBuilder(HEAD);
  private final List<RunResult> runs;
  private final List<String> kinds;

  private ResultPage(List<RunResult> runs) {
    this.runs = runs;
    this.kinds = runs.stream()
        .flatMap(run -> run.kinds().keySet().stream())
        .distinct()
        .sorted()
        .toList();
  }

  /** Refuses a page that could not be written, before a run has taken its time. */
  static void requireWritable(Path file) {
    if (Files.isDirectory(file) || !Files.isWritable(file.toAbsolutePath().resolveSibling("."))) {
      throw new IllegalArgumentException("not a file in a writable directory: " + file);
    }
  }

  static String of(List<RunResult> runs) throws JsonProcessingException {
    return new ResultPage(runs).write();
  }

  /**
   * Returns the runs of a page.
   *
   * @throws IllegalArgumentException if the file is not such a page
   */
  static List<RunResult> read(Path file) {
    try {
      String text = Files.readString(file);
      int start = text.indexOf(DATA);
      if (start < 0) {
        throw new IOException("it contains no run");
      }
      return List.of(JSON.readValue(text.substring(start + DATA.length()), RunResult[].class));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          file + " is not a page of 'quorate bench ycsb --html' of 0.6 or later: " + e, e);
    }
  }

  private String write() throws JsonProcessingException {
    String title = escape("YCSB: " + (runs.size() == 1 ? name(0) : runs.size() + " runs"));
    page.append("<title>" + title + "</title>\n<h1>" + title + "</h1>\n");
    if (runs.size() > 1) {
      page.append("<h2>Rates</h2>\n<pre>" + escape(YcsbText.rates(runs)) + "</pre>\n");
    }
    List<Line> rates = new ArrayList<>();
    List<Line> stores = new ArrayList<>();
    List<Mark> marks = new ArrayList<>();
    for (int i = 0; i < runs.size(); i++) {
      RunResult run = runs.get(i);
      rates.add(new Line(runs.size() == 1 ? "total" : name(i), color(i), "none", run.rate()));
      List<Sample> changes = run.stores().stream()
          .filter(change -> change.second() <= run.seconds())
          .toList();
      if (changes.stream().anyMatch(change -> !Double.isNaN(change.value()))) {
        stores.add(new Line(name(i), color(i), "none", Chart.steps(changes, run.seconds())));
        marks.addAll(marks(changes, color(i)));
      }
    }
    if (runs.size() == 1 && kinds.size() > 1) {
      rates.addAll(byKind(Point::rate));
    }
    chart("Operations per second", rates, marks, 0);
    if (!stores.isEmpty()) {
      chart("Stores", stores, List.of(), 1);
    }
    chart("Median latency in ms", byKind(Point::medianMillis), List.of(), 0);
    chart("99th percentile of latency in ms", byKind(Point::p99Millis), List.of(), 0);
    tables();
    settings();
    return page.append(DATA)
        .append(JSON.writeValueAsString(runs).replace("<", "\\u003c"))
        .append("</script>\n")
        .toString();
  }

  /** Marks each change of the number of stores. */
  private static List<Mark> marks(List<Sample> changes, String color) {
    List<Sample> known =
        changes.stream().filter(change -> !Double.isNaN(change.value())).toList();
    List<Mark> marks = new ArrayList<>();
    for (int i = 1; i < known.size(); i++) {
      long before = Math.round(known.get(i - 1).value());
      long after = Math.round(known.get(i).value());
      if (before != after) {
        double second = known.get(i).second();
        marks.add(new Mark(
            second, before + " → " + after + " stores at " + Math.round(second) + " s", color));
      }
    }
    return marks;
  }

  /** In one run, the kinds differ by color. In several, the runs do, and the kinds by dashes. */
  private List<Line> byKind(ToDoubleFunction<Point> value) {
    List<Line> lines = new ArrayList<>();
    for (int i = 0; i < runs.size(); i++) {
      for (Map.Entry<String, List<Point>> kind : runs.get(i).kinds().entrySet()) {
        int index = kinds.indexOf(kind.getKey());
        String name = kind.getKey().toLowerCase(Locale.ROOT);
        List<Sample> samples = kind.getValue().stream()
            .map(point -> new Sample(point.second(), value.applyAsDouble(point)))
            .toList();
        lines.add(
            runs.size() == 1
                ? new Line(name, color(1 + index), "none", samples)
                : new Line(
                    name(i) + ": " + name, color(i), DASHES.get(index % DASHES.size()), samples));
      }
    }
    return lines;
  }

  private void chart(String title, List<Line> lines, List<Mark> marks, double leastStep) {
    Chart chart = new Chart(
        runs.stream().mapToDouble(RunResult::seconds).max().orElse(0),
        runs.stream().mapToLong(RunResult::warmupSeconds).min().orElse(0));
    page.append(chart.draw(title, lines, marks, leastStep));
  }

  private void tables() {
    for (int i = 0; i < runs.size(); i++) {
      RunResult run = runs.get(i);
      page.append("<h2>" + escape(name(i)) + "</h2>\n<pre>" + escape(run.table()) + "</pre>\n");
      if (run.warmupSeconds() > 0) {
        page.append("<p>The table omits the warm-up of " + run.warmupSeconds() + " s.</p>\n");
      }
    }
  }

  /** Writes one column for each run. Settings that differ between the runs are bold. */
  private void settings() {
    page.append("<h2>Settings</h2>\n<table>\n<tr><th>property");
    for (int i = 0; i < runs.size(); i++) {
      page.append("<th>").append(escape(name(i)));
    }
    TreeSet<String> names = runs.stream()
        .flatMap(run -> run.settings().keySet().stream())
        .collect(Collectors.toCollection(TreeSet::new));
    for (String name : names) {
      List<String> values =
          runs.stream().map(run -> run.settings().getOrDefault(name, "")).toList();
      page.append(values.stream().distinct().count() > 1 ? "\n<tr class=\"differs\">" : "\n<tr>");
      page.append("<td>").append(escape(name));
      values.forEach(value -> page.append("<td>").append(escape(value)));
    }
    page.append("\n</table>\n");
  }

  /** Returns the name of a run, with its number if another run has the same name. */
  private String name(int run) {
    String name = runs.get(run).name();
    return runs.stream().filter(other -> other.name().equals(name)).count() > 1
        ? name + " (" + (run + 1) + ")"
        : name;
  }
}
