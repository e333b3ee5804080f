package io.quorate.bench.ycsb;

import com.google.errorprone.annotations.FormatMethod;
import io.quorate.bench.ycsb.Timeline.Point;
import java.text.NumberFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/** Draws the result of a run as one HTML page that needs no other file. Pure. */
final class ResultPage {
  private static final int WIDTH = 800;
  private static final int HEIGHT = 160;
  private static final int GRID_LINES = 5;
  private static final List<String> COLORS =
      List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00");
  private static final String HEAD = """
      <!doctype html>
      <html lang="en">
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width">
      <style>
      body { color: #222; font: 15px system-ui, sans-serif; max-width: 900px; margin: 2em auto; padding: 0 1em }
      h1 { font-size: 22px } h2 { font-size: 16px; margin-bottom: 0 } pre { overflow-x: auto }
      text { fill: #555; font-size: 12px } line { stroke: #ddd } rect { fill: #f2f2f2 }
      path { fill: none; stroke-width: 2; stroke-linecap: round; stroke-linejoin: round }
      </style>
      """;

  private final StringBuilder page = new StringBuilder(HEAD);
  private final Map<String, List<Point>> lines;
  private final long warmupSeconds;

  private ResultPage(Timeline timeline) {
    this.lines = timeline.points();
    this.warmupSeconds = timeline.warmupSeconds();
  }

  static String of(String title, String table, Timeline timeline) {
    ResultPage result = new ResultPage(timeline);
    result.append(
        "<title>%1$s</title>\n<h1>%1$s</h1>\n<pre>%2$s</pre>", escape(title), escape(table));
    result.legend();
    result.chart("Operations per second", Point::rate);
    result.chart("Median latency in ms", Point::medianMillis);
    result.chart("99th percentile of latency in ms", Point::p99Millis);
    return result.page.toString();
  }

  private void legend() {
    for (String kind : lines.keySet()) {
      append("<b style=\"color: %s\">━ %s</b>", color(kind), escape(kind.toLowerCase(Locale.ROOT)));
    }
    if (warmupSeconds > 0) {
      append("<p>The table omits the shaded warm-up of %d s.</p>", warmupSeconds);
    }
  }

  private void chart(String title, ToDoubleFunction<Point> value) {
    double right = greatest(Point::second);
    double step = step(greatest(value));
    double top = step * Math.ceil(greatest(value) / step);
    append(
        "<h2>%1$s</h2>\n<svg role=\"img\" aria-label=\"%1$s\" viewBox=\"-60 -15 %2$d %3$d\">",
        title, WIDTH + 85, HEIGHT + 40);
    append(
        "<rect width=\"%.1f\" height=\"%d\"/>", WIDTH * Math.min(1, warmupSeconds / right), HEIGHT);
    for (int i = 0; i * step <= top; i++) {
      append(
          "<line x2=\"%1$d\" y1=\"%2$.1f\" y2=\"%2$.1f\"/><text x=\"-8\" y=\"%2$.1f\" dy=\"4\" text-anchor=\"end\">%3$s</text>",
          WIDTH, HEIGHT * (1 - i * step / top), label(i * step));
    }
    for (int i = 0; i * step(right) <= right; i++) {
      append(
          "<text x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%s s</text>",
          WIDTH * i * step(right) / right, HEIGHT + 18, label(i * step(right)));
    }
    lines.forEach((kind, points) -> {
      append("<path stroke=\"%s\" d=\"", color(kind));
      boolean connected = false;
      for (Point point : points) {
        double y = value.applyAsDouble(point);
        if (!Double.isNaN(y)) {
          append(
              "%s%.1f %.1fh0",
              connected ? "L" : "M", WIDTH * point.second() / right, HEIGHT * (1 - y / top));
        }
        connected = !Double.isNaN(y);
      }
      append("\"/>");
    });
    append("</svg>");
  }

  private double greatest(ToDoubleFunction<Point> value) {
    return lines.values().stream()
        .flatMap(List::stream)
        .mapToDouble(value)
        .filter(each -> each > 0)
        .max()
        .orElse(1);
  }

  /** Returns the distance of grid lines: 1, 2 or 5 times a power of ten. */
  private static double step(double greatest) {
    double least = greatest / GRID_LINES;
    double power = Math.pow(10, Math.floor(Math.log10(least)));
    return power
        * DoubleStream.of(1, 2, 5)
            .filter(factor -> factor * power >= least)
            .findFirst()
            .orElse(10);
  }

  private static String label(double number) {
    return NumberFormat.getInstance(Locale.ROOT).format(number);
  }

  private String color(String kind) {
    return COLORS.get(List.copyOf(lines.keySet()).indexOf(kind) % COLORS.size());
  }

  private static String escape(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;");
  }

  @FormatMethod
  private void append(String format, Object... arguments) {
    page.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }
}
