package io.quorate.placement.schedule;

import io.quorate.model.StoreId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the leaders that balancing gives to a store that has just started, or that was too slow
 * for a transfer. Its share of the mean number of leaders grows from 0 to 1. Not thread-safe; part
 * of the {@link OperatorController}. Times are nanoseconds.
 */
final class LeaderRamp {
  /** A transfer normally takes milliseconds, and the region accepts no writes meanwhile. */
  static final long TRANSFER_NANOS = Duration.ofSeconds(3).toNanos();

  static final long RAMP_NANOS = Duration.ofSeconds(20).toNanos();
  static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long LONGEST_PAUSE_NANOS = Duration.ofMinutes(5).toNanos();

  private record Pause(long nanos, long until) {}

  private final Map<StoreId, Pause> pauses = new HashMap<>();
  private final StartProgress starts = new StartProgress();

  void onReports(Map<StoreId, StartProgress.Report> reports) {
    starts.update(reports);
  }

  /** Starts a pause. It doubles if the store has not recovered from the previous one. */
  void onFailedTransfer(StoreId target, long now) {
    Pause last = pauses.get(target);
    if (last != null && now - last.until() < 0) {
      // Transfers that started together count once.
      return;
    }
    long nanos = last != null && now - last.until() < 2 * RAMP_NANOS
        ? Math.min(LONGEST_PAUSE_NANOS, 2 * last.nanos())
        : FIRST_PAUSE_NANOS;
    pauses.put(target, new Pause(nanos, now + nanos));
  }

  /**
   * Returns the store's share.
   *
   * @param uptime of the store; 0 if unknown
   * @param longestUptime of any store: stores that started together do not wait for each other
   */
  double share(StoreId store, long uptime, long longestUptime, long now) {
    double started =
        uptime == 0 || longestUptime - uptime < RAMP_NANOS / 4 ? 1 : starts.of(store, uptime);
    Pause pause = pauses.get(store);
    double recovered = pause == null ? 1 : (double) (now - pause.until()) / RAMP_NANOS;
    return Math.max(0, Math.min(1, Math.min(started, recovered)));
  }
}
