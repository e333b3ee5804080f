package io.quorate.region.storage;

import io.quorate.region.storage.cache.KeyCounts;
import io.quorate.region.storage.dedupe.DedupeCache;

/**
 * Holds what a replica derives from its stored data, and resets it when apply could not follow a
 * change. The apply thread changes the parts.
 *
 * @param counts numbers of live keys
 * @param dedupeCache idempotency keys of the newest writes; apply thread only
 */
record ReplicaSummary(
    KeyCounts counts, RecentWrites recentWrites, DedupeCache dedupeCache, ReplicaLeases leases) {

  static ReplicaSummary of(SharedStore store, RegionStore.State state) {
    return new ReplicaSummary(
        new KeyCounts(
            store.countedBlockKeys(), state.position().lastRevision(), store::hasCapacityForCounts),
        // After a crash inside an entry, its first commands have changed unknown keys.
        new RecentWrites(state.position().startedIndex()),
        new DedupeCache(),
        new ReplicaLeases(store, state.descriptor().range()));
  }

  /** Called after a split or a merge. Blocks on disk I/O. */
  void onRangeChanged(RegionStore.State next) {
    counts.reset(next.position().lastRevision());
    recentWrites.reset(next.position().startedIndex());
    leases.recount(next.descriptor().range());
  }

  /** Called after a snapshot was installed. Blocks on disk I/O. */
  void onDataReplaced(RegionStore.State next) {
    onRangeChanged(next);
    dedupeCache.invalidate();
  }
}
