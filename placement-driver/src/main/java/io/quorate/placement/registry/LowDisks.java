package io.quorate.placement.registry;

import io.quorate.model.DeletionQuota;
import io.quorate.model.StoreId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the stores whose free space limits deletions. Stateless. */
final class LowDisks {
  private LowDisks() {}

  /**
   * Returns the {@link DeletionQuota} of those live stores that have less than ample room, by their
   * ids.
   */
  static Map<Long, Long> deletionQuota(HeartbeatTracker heartbeats, List<StoreId> alive) {
    Map<Long, Long> rooms = new HashMap<>();
    for (StoreId store : alive) {
      heartbeats
          .stores()
          .stats(store)
          .map(stats -> DeletionQuota.of(stats.getAvailableBytes(), stats.getReserveBytes()))
          .filter(quota -> quota < DeletionQuota.AMPLE)
          .ifPresent(quota -> rooms.put(store.value(), quota));
    }
    return rooms;
  }
}
