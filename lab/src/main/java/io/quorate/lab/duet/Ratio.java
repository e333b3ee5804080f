package io.quorate.lab.duet;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Cost per operation of the candidate divided by that of the baseline, with a 90 % confidence
 * interval. So each bound by itself holds with 95 %. Immutable.
 *
 * @param value NaN if a cluster completed no operation
 */
record Ratio(double value, double low, double high) {
  /**
   * One-sided 95 % quantiles of Student's t for 1, 2, … degrees of freedom. The last one also
   * stands for all higher degrees.
   */
  private static final double[] T = {
    6.314, 2.920, 2.353, 2.132, 2.015, 1.943, 1.895, 1.860, 1.833, 1.812, 1.796, 1.782, 1.771,
    1.761, 1.753
  };

  /**
   * Estimates the ratio from the sums over all windows, so that work that comes in bursts counts
   * with its true weight. The error is the jackknife's, over the windows or over the rounds,
   * whichever is greater: the windows of a round share the luck of their processes, such as the
   * compiled code and the places of the leaders.
   */
  static Ratio of(List<Window> windows, ToLongFunction<Cost> nanos) {
    double log = logRatio(windows, nanos);
    double error = error(windows.stream().map(List::of).toList(), nanos);
    List<List<Window>> rounds = List.copyOf(
        windows.stream().collect(Collectors.groupingBy(Window::round)).values());
    if (rounds.size() > 1) {
      error = Math.max(error, error(rounds, nanos));
    }
    return new Ratio(Math.exp(log), Math.exp(log - error), Math.exp(log + error));
  }

  /** Returns the cost of one operation in microseconds. */
  static double micros(
      List<Window> windows, Function<Window, Cost> build, ToLongFunction<Cost> nanos) {
    long operations = windows.stream().map(build).mapToLong(Cost::operations).sum();
    return operations == 0
        ? Double.NaN
        : windows.stream().map(build).mapToLong(nanos).sum() / 1e3 / operations;
  }

  private static double logRatio(List<Window> windows, ToLongFunction<Cost> nanos) {
    return Math.log(
        micros(windows, Window::candidate, nanos) / micros(windows, Window::baseline, nanos));
  }

  /** Returns half the width of the interval, from the estimates that each leave out one group. */
  private static double error(List<List<Window>> groups, ToLongFunction<Cost> nanos) {
    int count = groups.size();
    if (count < 2) {
      return Double.POSITIVE_INFINITY;
    }
    double[] estimates = IntStream.range(0, count)
        .mapToDouble(omitted -> logRatio(
            IntStream.range(0, count)
                .filter(group -> group != omitted)
                .mapToObj(groups::get)
                .flatMap(List::stream)
                .toList(),
            nanos))
        .toArray();
    double mean = Arrays.stream(estimates).sum() / count;
    double squares =
        Arrays.stream(estimates).map(each -> (each - mean) * (each - mean)).sum();
    return T[Math.min(count - 1, T.length) - 1] * Math.sqrt(squares * (count - 1) / count);
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%.3f (%.3f to %.3f)", value, low, high);
  }
}
