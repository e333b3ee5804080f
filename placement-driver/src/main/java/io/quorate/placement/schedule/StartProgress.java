package io.quorate.placement.schedule;

import io.quorate.api.Internal;
import io.quorate.model.StoreId;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures how far each store has come in proving that it can serve leaders after its start. Its
 * progress grows with its uptime: faster while it commits as quickly as the others, and slower
 * while it does not. Not thread-safe.
 *
 * @hidden
 */
@Internal
public final class StartProgress {
  /** The mean of fewer commits is mostly chance. */
  private static final int MIN_COMMITS = 10;

  private static final double SLOW_RATIO = 2;
  private static final double PROVEN_SPEED = 4;

  /** Not 0, since a distant store stays slower for ever. */
  private static final double SLOW_SPEED = 0.1;

  /**
   * What a store has reported: the commits of its leaders since its start, and their total time.
   */
  public record Report(long uptimeNanos, long commits, long commitMicros) {}

  /** @param meanMicros between the last two reports; NaN if it is unknown */
  private record State(Report report, double meanMicros, double provenNanos) {}

  private final Map<StoreId, State> states = new HashMap<>();

  /** Takes the newest reports of all running stores. */
  public void update(Map<StoreId, Report> reports) {
    states.keySet().retainAll(reports.keySet());
    reports.forEach((store, report) -> states.put(store, next(store, report)));
  }

  private State next(StoreId store, Report report) {
    State last = states.get(store);
    if (last == null || report.uptimeNanos() < last.report().uptimeNanos()) {
      return new State(report, Double.NaN, (double) report.uptimeNanos());
    }
    long elapsed = report.uptimeNanos() - last.report().uptimeNanos();
    if (elapsed == 0) {
      return last;
    }
    long commits = report.commits() - last.report().commits();
    double mean = commits < MIN_COMMITS
        ? Double.NaN
        : (double) (report.commitMicros() - last.report().commitMicros()) / commits;
    double speed = last.provenNanos() < LeaderRamp.RAMP_NANOS ? speed(store, mean) : 1;
    return new State(report, mean, last.provenNanos() + speed * elapsed);
  }

  private double speed(StoreId store, double meanMicros) {
    double ratio = meanMicros
        / states.entrySet().stream()
            .filter(other -> !other.getKey().equals(store))
            .mapToDouble(other -> other.getValue().meanMicros())
            .filter(Double::isFinite)
            .average()
            .orElse(Double.NaN);
    if (Double.isNaN(ratio)) {
      return 1;
    }
    return ratio > SLOW_RATIO ? SLOW_SPEED : PROVEN_SPEED;
  }

  /** Returns the progress, which is complete at 1. */
  double of(StoreId store, long uptimeNanos) {
    State state = states.get(store);
    return (state == null ? (double) uptimeNanos : state.provenNanos()) / LeaderRamp.RAMP_NANOS;
  }
}
