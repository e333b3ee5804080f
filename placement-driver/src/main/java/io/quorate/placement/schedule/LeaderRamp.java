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

  static final long RAMP_NANOS = LeaderPause.RAMP_NANOS;

  private final Map<StoreId, LeaderPause> pauses = new HashMap<>();
  private final StartProgress starts = new StartProgress();

  void onReports(Map<StoreId, StartProgress.Report> reports) {
    starts.update(reports);
  }

  /** Starts a pause. It doubles if the store has not recovered from the previous one. */
  void onFailedTransfer(StoreId target, long now) {
    // Transfers that started together count once.
    pauses.merge(
        target,
        LeaderPause.first(now),
        (last, first) -> last.isOver(now) ? last.afterFailure(now) : last);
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
    LeaderPause pause = pauses.get(store);
    double recovered = pause == null ? 1 : pause.share(now);
    return Math.max(0, Math.min(1, Math.min(started, recovered)));
  }
}
