package io.quorate.raft.storage;

import io.quorate.api.Internal;
import java.util.List;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes memtables to compressed files, so that RocksDB can delete its write-ahead logs. Stateless.
 *
 * @hidden
 */
@Internal
public final class MemtableFlush {
  private static final Logger LOG = LoggerFactory.getLogger(MemtableFlush.class);

  private MemtableFlush() {}

  /** Starts to flush all families and returns. The database must stay open during the flush. */
  public static void begin(RaftDatabase database) {
    try (FlushOptions options =
        new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
      database.db().flush(options, List.copyOf(database.families()));
    } catch (RocksDBException e) {
      // Not fatal: RocksDB retries flushes that failed because of a full disk. The space is only
      // freed later.
      LOG.warn(
          "memtable flush failed to start: data={} cause={}", database.directory(), e.getMessage());
    }
  }
}
