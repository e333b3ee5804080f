package io.quorate.bench.chart;

import com.google.errorprone.annotations.FormatMethod;
import java.text.NumberFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/** Draws lines over time as SVG, with a legend. Used once. */
public final class Chart {
  /** The style sheet of a page with charts. */
  public static final String STYLE = """
      text { fill: #555; font-size: 12px } line { stroke: #ddd } rect { fill: #f2f2f2 }
      path { fill: none; stroke-width: 2; stroke-linecap: round; stroke-linejoin: round }
      .mark { stroke-width: 1; stroke-dasharray: 3 }
      """;

  private static final List<String> COLORS =
      List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#7f3c8d", "#777");
  private static final int WIDTH = 800;
  private static final int HEIGHT = 160;
  private static final int GRID_LINES = 5;
  private static final int MARK_ROWS = 4;

  /**
   * A line, which has a gap at each NaN.
   *
   * @param dashes SVG's pattern of dashes
   */
  public record Line(String name, String color, String dashes, List<Sample> samples) {}

  /** A vertical line with a text. */
  public record Mark(double second, String text, String color) {}

  /** One chart of a picture. */
  public record Panel(String title, List<Line> lines) {}

  private final StringBuilder svg = new StringBuilder();
  private final double right;
  private final long warmupSeconds;

  /** Creates a chart with {@code seconds} at its right edge. */
  public Chart(double seconds, long warmupSeconds) {
    this.right = Math.max(1, seconds);
    this.warmupSeconds = warmupSeconds;
  }

  /**
   * Returns a chart as HTML.
   *
   * @param leastStep the least distance of grid lines
   */
  public String draw(String title, List<Line> lines, List<Mark> marks, double leastStep) {
    append("<h2>%s</h2>", title);
    lines.forEach(this::legend);
    append(
        "<svg role=\"img\" aria-label=\"%s\" viewBox=\"-60 -15 %d %d\">",
        title, WIDTH + 85, HEIGHT + 40);
    plot(lines, marks, leastStep);
    append("</svg>");
    return svg.toString();
  }

  /** Returns an SVG file with the charts below each other. */
  public String picture(List<Panel> panels, List<Mark> marks) {
    int height = HEIGHT + 65;
    append(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"-60 -35 %d %d\">",
        WIDTH + 85, height * panels.size());
    append("<style>svg { background: #fff; font-family: sans-serif } %s</style>", STYLE);
    for (int i = 0; i < panels.size(); i++) {
      Panel panel = panels.get(i);
      append(
          "<g transform=\"translate(0 %d)\"><text y=\"-14\" font-weight=\"bold\">%s",
          i * height, escape(panel.title()));
      panel
          .lines()
          .forEach(line ->
              append("<tspan dx=\"16\" fill=\"%s\">%s</tspan>", line.color(), escape(line.name())));
      append("</text>");
      plot(panel.lines(), marks, 0);
      append("</g>");
    }
    append("</svg>");
    return svg.toString();
  }

  private void plot(List<Line> lines, List<Mark> marks, double leastStep) {
    double greatest = lines.stream()
        .flatMap(line -> line.samples().stream())
        .mapToDouble(Sample::value)
        .filter(value -> value > 0)
        .max()
        .orElse(1);
    double step = Math.max(leastStep, step(greatest));
    double top = step * Math.ceil(greatest / step);

    axes(step, top);
    lines.forEach(line -> path(line, top));
    for (int i = 0; i < marks.size(); i++) {
      Mark mark = marks.get(i);
      append(
          "<path class=\"mark\" stroke=\"%1$s\" d=\"M%2$.1f 0V%3$d\"/><text x=\"%2$.1f\" dx=\"4\" y=\"%4$d\">%5$s</text>",
          mark.color(), x(mark.second()), HEIGHT, 14 * (1 + i % MARK_ROWS), escape(mark.text()));
    }
  }

  private void legend(Line line) {
    append(
        "<span><svg width=\"32\" height=\"8\"><path stroke=\"%s\" stroke-dasharray=\"%s\" d=\"M1 4h30\"/></svg> %s</span>",
        line.color(), line.dashes(), escape(line.name()));
  }

  private void axes(double step, double top) {
    append(
        "<rect width=\"%.1f\" height=\"%d\"/>", Math.min(WIDTH, x((double) warmupSeconds)), HEIGHT);
    for (int i = 0; i * step <= top; i++) {
      append(
          "<line x2=\"%1$d\" y1=\"%2$.1f\" y2=\"%2$.1f\"/><text x=\"-8\" y=\"%2$.1f\" dy=\"4\" text-anchor=\"end\">%3$s</text>",
          WIDTH, HEIGHT * (1 - i * step / top), label(i * step));
    }
    for (int i = 0; i * step(right) <= right; i++) {
      append(
          "<text x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%s s</text>",
          x(i * step(right)), HEIGHT + 18, label(i * step(right)));
    }
  }

  private void path(Line line, double top) {
    append("<path stroke=\"%s\" stroke-dasharray=\"%s\" d=\"", line.color(), line.dashes());
    boolean connected = false;
    for (Sample sample : line.samples()) {
      if (!Double.isNaN(sample.value())) {
        append(
            "%s%.1f %.1fh0",
            connected ? "L" : "M", x(sample.second()), HEIGHT * (1 - sample.value() / top));
      }
      connected = !Double.isNaN(sample.value());
    }
    append("\"/>");
  }

  private double x(double second) {
    return WIDTH * second / right;
  }

  /** Returns the samples of a value that stays until its next change, or until the end. */
  public static List<Sample> steps(List<Sample> changes, double end) {
    List<Sample> steps = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      Sample change = changes.get(i);
      steps.add(change);
      steps.add(
          new Sample(i + 1 < changes.size() ? changes.get(i + 1).second() : end, change.value()));
    }
    return steps;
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

  public static String color(int index) {
    return COLORS.get(index % COLORS.size());
  }

  public static String escape(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;");
  }

  @FormatMethod
  private void append(String format, Object... arguments) {
    svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }
}
