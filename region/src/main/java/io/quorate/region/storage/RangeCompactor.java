package io.quorate.region.storage;

import io.quorate.model.RegionDescriptor;
import io.quorate.region.storage.RegionColumnRanges.FamilySlice;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;

/** Compacts the files of single regions. Thread-safe. */
public final class RangeCompactor {
  /** Size of the files in a range without a replica from which they are rewritten. */
  private static final long UNOWNED_BYTES = 1 << 20;

  private final SharedStore store;
  private final Set<CompactRangeOptions> running = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  /** Estimated size of each range without a replica after its last compaction. */
  private Map<FamilySlice, Long> unowned = Map.of();

  public RangeCompactor(SharedStore store) {
    this.store = store;
  }

  /**
   * Rewrites the files of the region's range and of its change index without the removed entries. Blocks on disk I/O;
   * reads and writes of the region continue.
   */
  public void compact(RegionDescriptor region) {
    RegionColumnRanges.of(region.id(), region.range()).forEach(this::compact);
    RegionColumnRanges.derived(store, region.range()).forEach(this::compact);
  }

  /**
   * Rewrites the files that still contain data of removed replicas. Needs no record of the removals, so it also continues after
   * a restart. Blocks on disk I/O. Not thread-safe.
   */
  public void compactUnowned() {
    Map<FamilySlice, Long> remaining = new HashMap<>();
    for (FamilySlice slice : UnownedRanges.of(store)) {
      // An estimate may stay above zero, for example while a snapshot keeps the data. RocksDB
      // removes it later by itself.
      long known = Math.min(unowned.getOrDefault(slice, 0L), bytes(slice));
      if (bytes(slice) - known >= UNOWNED_BYTES) {
        compact(slice);
        known = bytes(slice);
      }
      remaining.put(slice, known);
    }
    unowned = remaining;
  }

  private long bytes(FamilySlice slice) {
    return DataRange.fileBytes(
        store.db(),
        store.family(slice.family()),
        slice.lower().unsafeArray(),
        slice.upper().unsafeArray());
  }

  private void compact(FamilySlice slice) {
    // A compaction flushes all families if its range overlaps a memtable.
    if (bytes(slice) > 0 || slice.family().equals(SharedStore.DATA)) {
      compact(
          store.family(slice.family()),
          slice.lower().unsafeArray(),
          slice.upper().unsafeArray());
    }
  }

  private void compact(ColumnFamilyHandle family, byte[] lower, byte[] upper) {
    try (CompactRangeOptions options = new CompactRangeOptions()
        .setExclusiveManualCompaction(false)
        .setAllowWriteStall(false)
        // Otherwise a file may only be moved to the last level, with its deletions.
        .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized)
        .setMaxSubcompactions(1)) {
      running.add(options);
      try {
        if (!stopped) {
          store.db().compactRange(family, lower, upper, options);
        }
      } finally {
        running.remove(options);
      }
    } catch (RocksDBException e) {
      throw store.readFailed("file compaction", e);
    }
  }

  /** Cancels running compactions, and prevents later ones. */
  public void stop() {
    stopped = true;
    running.forEach(options -> options.setCanceled(true));
  }
}
