package io.quorate.bench.ycsb;

import io.quorate.concurrent.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Follows the rate of a running phase, and ends its warm-up or the phase before their limits.
 * Thread-safe.
 */
final class RunControl {
  private final Phase phase;
  private final Timeline timeline;
  private final boolean untilSteady;
  private final List<Long> warmupRates = new ArrayList<>();
  private final List<Long> measuredRates = new ArrayList<>();
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

  /** @param untilSteady whether the warm-up ends as soon as the rate is steady */
  RunControl(Phase phase, Timeline timeline, boolean untilSteady) {
    this.phase = phase;
    this.timeline = timeline;
    this.untilSteady = untilSteady;
  }

  /** Records the operations per second of the interval that ends at {@code second}. */
  synchronized void addRate(long second, long rate) {
    if (second <= timeline.warmupSeconds()) {
      warmupRates.add(rate);
      if (untilSteady && RateTrend.isSteady(warmupRates)) {
        timeline.endWarmup(second);
      }
      return;
    }
    measuredRates.add(rate);
    long saved = phase.warmupSeconds() - timeline.warmupSeconds();
    if (saved > 0 && second >= phase.seconds() - saved) {
      stop();
    }
  }

  void stop() {
    stopped.complete(true);
  }

  boolean isStopped() {
    return stopped.isDone();
  }

  void onStop(Runnable action) {
    Futures.ignore(stopped.thenRun(action));
  }

  /** Returns what a reader of the run's result must know about its warm-up. */
  synchronized Optional<String> remark() {
    if (RateTrend.isRising(measuredRates)) {
      return Optional.of("The rate was still rising during the measurement, from "
          + RateTrend.first(measuredRates) + " to " + RateTrend.last(measuredRates)
          + " per second. Warm up longer: --operations 0 --seconds 60 --warmup 600 --until-steady");
    }
    if (!untilSteady) {
      return Optional.empty();
    }
    return Optional.of(
        RateTrend.isSteady(warmupRates)
            ? "The rate was steady after " + timeline.warmupSeconds() + " s."
            : "The warm-up ended before the rate was steady for a minute: raise --warmup.");
  }
}
