package io.quorate.health;

import io.quorate.api.Internal;
import io.quorate.proto.OperationStats;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;

/**
 * How much a store has lately worked. A store that does not run has no activity.
 *
 * @param requestsPerSecond that it has served in the last minute
 * @param busyPercent the use of its processors, or the time in which it waited for its disk if that
 *     is more
 * @hidden
 */
@Internal
public record StoreActivity(long requestsPerSecond, int busyPercent) {
  public static StoreActivity of(StoreStatus store) {
    if (store.getUnresponsive()) {
      return new StoreActivity(0, 0);
    }
    StoreStats stats = store.getStats();
    long requests = stats.getRequests().getOperationsList().stream()
        .mapToLong(OperationStats::getCount)
        .sum();
    return new StoreActivity(
        Math.round(1_000.0
            * (double) requests
            / (double) Math.max(1, stats.getRequests().getWindowMs())),
        // Thousandths plus 1.
        Math.max(stats.getProcessorUse(), stats.getDiskWait()) / 10);
  }
}
