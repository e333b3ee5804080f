package io.quorate.store.placement;

import io.quorate.model.RegionId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Selects the led regions for a heartbeat: changed ones immediately, the others at their slow
 * interval.
 *
 * <p>Owner and thread: {@link HeartbeatLoop}.
 */
final class HeartbeatSchedule {
  private final long slowNanos;
  private final Map<RegionId, Long> reportedAt = new HashMap<>();
  private final Set<RegionId> changed = new HashSet<>();

  HeartbeatSchedule(long slowNanos) {
    this.slowNanos = slowNanos;
  }

  void changed(Collection<RegionId> regions) {
    changed.addAll(regions);
  }

  /** Reports all regions again, since a new stream may lead to another PD. */
  void forget() {
    reportedAt.clear();
  }

  /** Selects from the currently led regions and marks them as reported. */
  List<RegionId> due(Collection<RegionId> led, long nowNanos) {
    List<RegionId> due = led.stream()
        .filter(region -> changed.contains(region) || isSlowHeartbeatDue(region, nowNanos))
        .sorted()
        .toList();
    reportedAt.keySet().retainAll(Set.copyOf(led));
    due.forEach(region -> reportedAt.put(region, nowNanos));
    changed.clear();
    return due;
  }

  private boolean isSlowHeartbeatDue(RegionId region, long nowNanos) {
    Long reported = reportedAt.get(region);
    return reported == null || nowNanos - reported >= slowNanos;
  }
}
