package io.quorate.region.storage;

import io.quorate.model.RegionDescriptor;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;

/** Compacts the files of single regions. Thread-safe. */
public final class RangeCompactor {
  private final SharedStore store;
  private final Set<CompactRangeOptions> running = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  public RangeCompactor(SharedStore store) {
    this.store = store;
  }

  /**
   * Rewrites the files of the region's range and of its change index without the removed entries. Blocks on disk I/O;
   * reads and writes of the region continue.
   */
  public void compact(RegionDescriptor region) {
    compact(
        store.data(),
        DataRange.lower(region.range()),
        DataRange.upper(region.range().end()));
    compact(
        store.family(SharedStore.CHANGES),
        ChangeRecord.key(region.id(), 0, 0),
        ChangeRecord.key(region.id(), Long.MAX_VALUE, 0));
  }

  private void compact(ColumnFamilyHandle family, byte[] lower, byte[] upper) {
    try (CompactRangeOptions options = new CompactRangeOptions()
        .setExclusiveManualCompaction(false)
        .setAllowWriteStall(false)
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
