package io.quorate.region.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.RegionId;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks how long leaders have requested replicas that this store does not have. A leader may
 * request a replica shortly before a split creates it here. An empty replica that is created too
 * early would need the data again by snapshot. So a request must last for some time. Thread-safe.
 */
final class MissingReplicaRequests {
  /** A request ends after a pause of this many delays. The next one starts a new measurement. */
  private static final int SILENT_DELAYS = 10;

  private record PendingRequest(long firstNanos, long lastNanos) {}

  private final int most;
  private final long timeoutNanos;

  @GuardedBy("this")
  private final Map<RegionId, PendingRequest> requests = new HashMap<>();

  /**
   * @param most maximum number of tracked regions; requests for others are postponed
   * @param timeoutNanos how long a replica must be requested, in nanoseconds
   */
  MissingReplicaRequests(int most, long timeoutNanos) {
    this.most = most;
    this.timeoutNanos = timeoutNanos;
  }

  /**
   * Returns whether the replica was requested for long enough to be created. If so, the measurement
   * starts again.
   */
  synchronized boolean isDue(RegionId region, long nowNanos) {
    PendingRequest known = requests.get(region);
    if (known != null && !hasEnded(known, nowNanos)) {
      if (nowNanos - known.firstNanos() >= timeoutNanos) {
        requests.remove(region);
        return true;
      }
      requests.put(region, new PendingRequest(known.firstNanos(), nowNanos));
      return false;
    }
    if (known == null && requests.size() >= most) {
      // Ended requests must not block others forever.
      requests.values().removeIf(request -> hasEnded(request, nowNanos));
    }
    if (known != null || requests.size() < most) {
      requests.put(region, new PendingRequest(nowNanos, nowNanos));
    }
    return false;
  }

  private boolean hasEnded(PendingRequest request, long nowNanos) {
    return nowNanos - request.lastNanos() > SILENT_DELAYS * timeoutNanos;
  }

  /** Called when a replica of the region exists on this store. */
  synchronized void onReplicaCreated(RegionId region) {
    requests.remove(region);
  }
}
