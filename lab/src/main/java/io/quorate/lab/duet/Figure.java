package io.quorate.lab.duet;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The samples of one figure in both builds. Less is better. Pure. */
record Figure(String name, Tolerance tolerance, List<Double> baseline, List<Double> candidate) {
  static final String HEADER = """
      | figure | unit | old: median (range) | new | limit | verdict |
      |---|---|---|---|---|---|""";

  private static final Pattern SAMPLE = Pattern.compile(
      "(idle|failover|backup|growth)\\|([^|]+)\\|(old|new)\\|(-?\\d+(?:\\.\\d+)?(?:e-?\\d+)?)");

  /** Returns the figures of lines {@code PART|NAME|old or new|NUMBER}, sorted by name. */
  static List<Figure> parse(List<String> lines) {
    Map<String, Figure> figures = new TreeMap<>();
    for (String line : lines) {
      Matcher sample = SAMPLE.matcher(line);
      if (!sample.matches()) {
        throw new IllegalArgumentException("expected PART|NAME|old or new|NUMBER, found: " + line);
      }
      Tolerance tolerance = Tolerance.valueOf(sample.group(1).toUpperCase(Locale.ROOT));
      Figure figure = figures.computeIfAbsent(
          sample.group(2),
          name -> new Figure(name, tolerance, new ArrayList<>(), new ArrayList<>()));
      (sample.group(3).equals("old") ? figure.baseline : figure.candidate)
          .add(Double.parseDouble(sample.group(4)));
    }
    return List.copyOf(figures.values());
  }

  /** Returns the worst verdict. */
  static Verdict verdict(List<Figure> figures) {
    return figures.stream()
        .map(Figure::verdict)
        .max(Comparator.naturalOrder())
        .orElse(Verdict.UNKNOWN);
  }

  /** Compares the medians, so that one disturbed sample of three decides nothing. */
  Verdict verdict() {
    if (baseline.isEmpty() || candidate.isEmpty()) {
      return Verdict.UNKNOWN;
    }
    return median(candidate) <= limit() ? Verdict.PASS : Verdict.LOSS;
  }

  /** Returns a row of the table with {@link #HEADER}. */
  String row() {
    return String.format(
        Locale.ROOT,
        "| %s | %s | %s | %s | %s | %s |",
        name,
        tolerance.unit(),
        summary(baseline),
        summary(candidate),
        baseline.isEmpty() ? "" : text(limit()),
        verdict().name().toLowerCase(Locale.ROOT));
  }

  private double limit() {
    return tolerance.limit(median(baseline));
  }

  private static double median(List<Double> samples) {
    List<Double> sorted = samples.stream().sorted().toList();
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }

  private static String summary(List<Double> samples) {
    if (samples.isEmpty()) {
      return "not measured";
    }
    String range =
        " (" + text(Collections.min(samples)) + " to " + text(Collections.max(samples)) + ")";
    return text(median(samples)) + (samples.size() > 1 ? range : "");
  }

  private static String text(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.2f" : "%.0f", value);
  }
}
