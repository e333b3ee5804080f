package io.quorate.lab.duet;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Evaluates the windows of one load. Pure. */
record Comparison(String load, List<Window> windows) {
  static final String HEADER = """
      | load | windows | ops/s old, new | foreground µs old, new | new ÷ old | background µs old, new | both, new ÷ old | compilers µs old, new | verdict |
      |---|---|---|---|---|---|---|---|---|""";

  /** Threads that take less of the foreground's time are not listed. */
  private static final double LISTED_SHARE = 0.005;

  /** Returns a comparison for each load, in the order of their first windows. */
  static List<Comparison> byLoad(List<Window> windows) {
    return windows.stream()
        .collect(Collectors.groupingBy(Window::load, LinkedHashMap::new, Collectors.toList()))
        .entrySet()
        .stream()
        .map(load -> new Comparison(load.getKey(), load.getValue()))
        .toList();
  }

  /** Returns the worst verdict. */
  static Verdict verdict(List<Comparison> loads) {
    return loads.stream()
        .map(Comparison::verdict)
        .max(Comparator.naturalOrder())
        .orElse(Verdict.UNKNOWN);
  }

  Verdict verdict() {
    return Verdict.of(foreground(), total());
  }

  Ratio foreground() {
    return Ratio.of(windows, Cost::foregroundNanos);
  }

  Ratio total() {
    return Ratio.of(windows, cost -> cost.foregroundNanos() + cost.backgroundNanos());
  }

  /** Returns a row of the table with {@link #HEADER}. */
  String row() {
    return String.format(
        Locale.ROOT,
        "| %s | %d | %.0f, %.0f | %s | %s | %s | %s | %s | %s |",
        load,
        windows.size(),
        rate(Window::baseline),
        rate(Window::candidate),
        micros(Cost::foregroundNanos),
        foreground(),
        micros(Cost::backgroundNanos),
        total(),
        micros(Cost::compilerNanos),
        verdict().name().toLowerCase(Locale.ROOT));
  }

  /** Returns a line with the microseconds per operation for each kind of thread. */
  List<String> threads() {
    double least = LISTED_SHARE * Ratio.micros(windows, Window::baseline, Cost::foregroundNanos);
    return windows.stream()
        .flatMap(window -> Stream.of(window.baseline(), window.candidate()))
        .flatMap(cost -> cost.threadNanos().keySet().stream())
        .distinct()
        .sorted()
        .filter(name -> Ratio.micros(windows, Window::baseline, nanos(name)) >= least
            || Ratio.micros(windows, Window::candidate, nanos(name)) >= least)
        .map(name -> String.format(Locale.ROOT, "%s, %-16s %s", load, name, micros(nanos(name))))
        .toList();
  }

  private static ToLongFunction<Cost> nanos(String thread) {
    return cost -> cost.threadNanos().getOrDefault(thread, 0L);
  }

  private double rate(Function<Window, Cost> build) {
    return windows.stream().map(build).mapToLong(Cost::operations).sum()
        / windows.stream().mapToDouble(Window::seconds).sum();
  }

  private String micros(ToLongFunction<Cost> nanos) {
    return String.format(
        Locale.ROOT,
        "%.1f, %.1f",
        Ratio.micros(windows, Window::baseline, nanos),
        Ratio.micros(windows, Window::candidate, nanos));
  }
}
