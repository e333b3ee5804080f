package io.quorate.placement.registry;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds what one watcher of the region map must still receive: first all regions, then the newest
 * change of each region. If too many changes are queued, the watcher receives all regions again. So
 * the memory for a slow watcher is bounded, and it misses nothing. Not thread-safe; the
 * {@link RegistryHost} uses it under its lock.
 */
final class WatchBuffer {
  private final int pendingMax;
  private final Map<RegionId, RegionInfo> pending = new LinkedHashMap<>();
  /** Start key of the next regions of the complete list; null after all of them were sent. */
  private @Nullable Bytes listingFrom = Bytes.EMPTY;

  /** @param pendingMax maximum number of queued changes */
  WatchBuffer(int pendingMax) {
    this.pendingMax = pendingMax;
  }

  void offer(RegionInfo region) {
    RegionId id = region.descriptor().id();
    pending.remove(id);
    pending.put(id, region);
    if (pending.size() > pendingMax) {
      pending.clear();
      listingFrom = Bytes.EMPTY;
    }
  }

  /**
   * Returns the next regions to send; empty if there are none.
   *
   * @param max maximum number of regions
   */
  List<RegionInfo> next(HeartbeatTracker heartbeatTracker, int max) {
    Bytes from = listingFrom;
    if (from != null) {
      List<RegionInfo> listed = heartbeatTracker.regions(KeyRange.of(from, Bytes.EMPTY), max);
      Bytes end = listed.isEmpty()
          ? Bytes.EMPTY
          : listed.get(listed.size() - 1).descriptor().range().end();
      listingFrom = end.isEmpty() ? null : end;
      if (!listed.isEmpty()) {
        return listed;
      }
    }
    List<RegionInfo> taken = new ArrayList<>();
    Iterator<RegionInfo> waiting = pending.values().iterator();
    while (taken.size() < max && waiting.hasNext()) {
      taken.add(waiting.next());
      waiting.remove();
    }
    return taken;
  }
}
