package io.quorate.raft.storage;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Applies {@link FlushPacing} to a database. A change affects the files that RocksDB begins
 * afterwards. Thread-safe.
 */
final class FlushPacer {
  /** RocksDB stops writes at three. */
  private static final int MEMTABLES_BEHIND = 2;

  /** RocksDB delays writes from twenty on. */
  private static final int FIRST_LEVEL_FILES_BEHIND = 12;

  private static final long COMPACTION_BYTES_BEHIND = 1L << 30;

  private final RocksDB db;
  private final ColumnFamilies families;
  private FlushPacing pacing;
  private long appliedBytes = FlushPacing.LARGE_BYTES;
  private long checkedLogBytes;
  private long checkedAt = System.nanoTime();

  FlushPacer(RocksDB db, ColumnFamilies families, long memtableBytes) {
    this.db = db;
    this.families = families;
    this.pacing = FlushPacing.of(memtableBytes);
  }

  /**
   * Changes the step if necessary. Blocks on disk I/O in that case.
   *
   * @param logBytes all that was written to the Raft log since the start
   */
  synchronized void check(boolean saturated, long logBytes) throws RocksDBException {
    long now = System.nanoTime();
    double rate =
        (double) (logBytes - checkedLogBytes) * 1e9 / (double) Math.max(1, now - checkedAt);
    checkedLogBytes = logBytes;
    checkedAt = now;
    pacing = pacing.next(saturated, saturated && isBehind(), rate);
    long step = pacing.stepBytes();
    if (step != appliedBytes) {
      // RocksDB may have changed the options although it fails to record them.
      appliedBytes = 0;
      // It syncs only what has left the file's buffer.
      db.setDBOptions(MutableDBOptions.builder()
          .setBytesPerSync(step)
          .setWritableFileMaxBufferSize(step)
          .build());
      appliedBytes = step;
    }
  }

  private boolean isBehind() throws RocksDBException {
    for (ColumnFamilyHandle family : families.byName().values()) {
      if (db.getLongProperty(family, "rocksdb.num-immutable-mem-table") >= MEMTABLES_BEHIND
          || db.getLongProperty(family, "rocksdb.estimate-pending-compaction-bytes")
              >= COMPACTION_BYTES_BEHIND
          || Long.parseLong(db.getProperty(family, "rocksdb.num-files-at-level0"))
              >= FIRST_LEVEL_FILES_BEHIND) {
        return true;
      }
    }
    return false;
  }
}
