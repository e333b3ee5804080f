package io.quorate.raft.storage;

import io.quorate.api.Internal;
import java.util.Collection;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * What waits for RocksDB's flushes and compactions, in the family that is furthest behind. Each
 * reader has its own thresholds.
 *
 * @param memtables full memtables
 * @param flushedFiles files in level 0
 * @param compactionBytes what compactions must rewrite to bring all levels to their sizes
 * @hidden
 */
@Internal
public record WriteBacklog(long memtables, long flushedFiles, long compactionBytes) {

  /** RocksDB stops writes at three. */
  private static final int MEMTABLES_BEHIND = 2;

  /** RocksDB delays writes from twenty on. */
  private static final int FLUSHED_FILES_BEHIND = 12;

  private static final long COMPACTION_BYTES_BEHIND = 1L << 30;

  /** Measures the families. Reads only memory. */
  public static WriteBacklog of(RocksDB db, Collection<ColumnFamilyHandle> families)
      throws RocksDBException {
    long memtables = 0;
    long files = 0;
    long bytes = 0;
    for (ColumnFamilyHandle family : families) {
      memtables =
          Math.max(memtables, db.getLongProperty(family, "rocksdb.num-immutable-mem-table"));
      files =
          Math.max(files, Long.parseLong(db.getProperty(family, "rocksdb.num-files-at-level0")));
      bytes =
          Math.max(bytes, db.getLongProperty(family, "rocksdb.estimate-pending-compaction-bytes"));
    }
    return new WriteBacklog(memtables, files, bytes);
  }

  /** Returns whether flushes and compactions must not be slowed, since writes could stall soon. */
  boolean isUrgent() {
    return memtables >= MEMTABLES_BEHIND
        || flushedFiles >= FLUSHED_FILES_BEHIND
        || compactionBytes >= COMPACTION_BYTES_BEHIND;
  }
}
