package io.quorate.store;

import io.quorate.model.RegionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks which regions PD assumes on this store, to report those that were removed. So removed replicas need no
 * permanent list.
 * <p>Owner and thread: {@link HeartbeatLoop}.
 */
final class RemovedReplicaTracker {
  private final Set<RegionId> reported = new TreeSet<>();

  /** Records a full heartbeat with all regions on this store. */
  void markAllReported(Collection<RegionId> held) {
    reported.clear();
    reported.addAll(held);
  }

  /** Records that a region was reported to PD. */
  void markReported(RegionId region) {
    reported.add(region);
  }

  /** Returns the reported regions that were removed since, up to {@code max}. Later calls return the rest. */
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
