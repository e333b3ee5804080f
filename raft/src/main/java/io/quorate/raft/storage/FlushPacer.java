package io.quorate.raft.storage;

import org.rocksdb.MutableDBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Applies {@link FlushPacing} to a database. A change affects the files that RocksDB begins
 * afterwards. Thread-safe.
 */
final class FlushPacer {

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
    pacing = pacing.next(
        saturated, saturated && WriteBacklog.of(db, families.byName().values()).isUrgent(), rate);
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
}
