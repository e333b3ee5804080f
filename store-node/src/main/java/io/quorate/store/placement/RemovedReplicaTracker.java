package io.quorate.store.placement;

import io.quorate.model.RegionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks which regions PD assumes on this store, to report those that were added or removed. So
 * removed replicas need no permanent list.
 *
 * <p>Owner and thread: {@link HeartbeatLoop}.
 */
final class RemovedReplicaTracker {
  private final Set<RegionId> reported = new TreeSet<>();
  private final Map<RegionId, Long> announced = new HashMap<>();

  /** Records a full heartbeat with all regions on this store. */
  void markAllReported(Collection<RegionId> held) {
    reported.clear();
    reported.addAll(held);
    announced.clear();
  }

  /**
   * Returns the replicas that PD does not know yet, up to {@code max}, and records them as
   * reported. PD can have only a known replica deleted, which is necessary if it misses its removal
   * from the region.
   *
   * @param held replica ids by region
   */
  Map<RegionId, Long> added(Map<RegionId, Long> held, int max) {
    announced.keySet().retainAll(held.keySet());
    Map<RegionId, Long> added = new TreeMap<>();
    held.forEach((region, replica) -> {
      if (added.size() < max && !replica.equals(announced.get(region))) {
        added.put(region, replica);
      }
    });
    announced.putAll(added);
    reported.addAll(added.keySet());
    return added;
  }

  /** Records that a region was reported to PD. */
  void markReported(RegionId region) {
    reported.add(region);
  }

  /**
   * Returns the reported regions that were removed since, up to {@code max}. Later calls return the
   * rest.
   */
  List<RegionId> next(Set<RegionId> held, int max) {
    List<RegionId> removed = new ArrayList<>();
    for (RegionId region : reported) {
      if (removed.size() == max) {
        break;
      }
      if (!held.contains(region)) {
        removed.add(region);
      }
    }
    reported.removeAll(removed);
    return removed;
  }
}
