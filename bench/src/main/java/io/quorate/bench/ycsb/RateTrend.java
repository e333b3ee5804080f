package io.quorate.bench.ycsb;

import java.util.List;

/** Judges whether the rates of consecutive seconds still rise. Pure. */
final class RateTrend {
  /** Fewer samples show mostly chance. */
  private static final int MIN_SAMPLES = 9;

  /** A JVM can keep one rate for a while before its compiler raises it. */
  private static final int MIN_STEADY_SAMPLES = 60;

  private static final double RISING = 1.15;
  private static final double STEADY = 1.05;

  private RateTrend() {}

  /** Returns whether the last third of the rates is clearly above the first. */
  static boolean isRising(List<Long> rates) {
    return rates.size() >= MIN_SAMPLES && last(rates) > RISING * first(rates);
  }

  /** Returns whether the later half of the rates, and at least a minute, shows no rise. */
  static boolean isSteady(List<Long> rates) {
    int count = Math.max(MIN_STEADY_SAMPLES, rates.size() / 2);
    if (rates.size() < count) {
      return false;
    }
    List<Long> recent = rates.subList(rates.size() - count, rates.size());
    return last(recent) > 0 && last(recent) <= STEADY * first(recent);
  }

  /** Returns the median of the first third. */
  static long first(List<Long> rates) {
    return median(rates.subList(0, rates.size() / 3));
  }

  /** Returns the median of the last third. */
  static long last(List<Long> rates) {
    return median(rates.subList(rates.size() - rates.size() / 3, rates.size()));
  }

  private static long median(List<Long> rates) {
    return rates.stream().sorted().toList().get(rates.size() / 2);
  }
}
