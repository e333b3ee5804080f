package io.quorate.bench.ycsb;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Follows the rate of a running phase, and ends its warm-up or the phase before their limits.
 * Thread-safe.
 */
final class RunControl {
  private final boolean untilSteady;
  private final List<Long> warmupRates = new ArrayList<>();
  private final List<Long> measuredRates = new ArrayList<>();
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
  private volatile boolean measuring;
  private volatile boolean steady;

  /** @param untilSteady whether the warm-up ends as soon as the rate is steady */
  RunControl(Phase phase, boolean untilSteady) {
    this.untilSteady = untilSteady;
    this.measuring = phase.warmupSeconds() == 0;
  }

  /** Records the successful operations of the last second. */
  synchronized void addRate(long rate) {
    if (measuring) {
      measuredRates.add(rate);
    } else if (!steady) {
      warmupRates.add(rate);
      steady = untilSteady && RateTrend.isSteady(warmupRates);
    }
  }

  /** Returns whether the warm-up may end before its limit. */
  boolean isSteady() {
    return steady;
  }

  void endWarmup() {
    measuring = true;
  }

  boolean isMeasuring() {
    return measuring;
  }

  void stop() {
    stopped.complete(true);
  }

  boolean isStopped() {
    return stopped.isDone();
  }

  /** Returns a future that completes when the phase is stopped. */
  CompletableFuture<?> whenStopped() {
    return stopped.copy();
  }

  /** Returns what a reader of the run's result must know about its warm-up. */
  synchronized Optional<String> remark() {
    if (RateTrend.isRising(measuredRates)) {
      return Optional.of("The rate was still rising during the measurement, from "
          + RateTrend.first(measuredRates) + " to " + RateTrend.last(measuredRates)
          + " per second. Warm up longer: --warmup 600 --until-steady");
    }
    if (!untilSteady) {
      return Optional.empty();
    }
    return Optional.of(
        steady
            ? "The rate was steady after " + warmupRates.size() + " s."
            : "The warm-up ended before the rate was steady for a minute: raise --warmup.");
  }
}
