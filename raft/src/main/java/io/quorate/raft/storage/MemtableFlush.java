package io.quorate.raft.storage;

import io.quorate.api.Internal;
import java.time.Duration;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes memtables to compressed files, so that RocksDB can delete its write-ahead logs.
 * Stateless.
 *
 * @hidden
 */
@Internal
public final class MemtableFlush {
  private static final Logger LOG = LoggerFactory.getLogger(MemtableFlush.class);

  private MemtableFlush() {}

  /** Starts to flush all families and returns. The database must stay open during the flush. */
  public static void begin(RaftDatabase database) {
    try {
      database.families().flush(/* wait= */ false);

    } catch (RocksDBException e) {
      // Not fatal: RocksDB retries flushes that failed because of a full disk. The space is only
      // freed later.
      LOG.warn(
          "memtable flush failed to start: data={} cause={}", database.directory(), e.getMessage());
    }
  }

  /**
   * Does the flushes that {@link RaftDatabase#write} would wait for, and lets such writes pass
   * without any for at least the given time. Blocks on disk I/O.
   */
  public static void aheadOfLoggedWrites(RaftDatabase database, Duration time) {
    database.suspendBypassAhead(time);
  }
}
