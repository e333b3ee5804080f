package io.quorate.region.storage;

import io.quorate.raft.storage.WriteBacklog;
import io.quorate.region.storage.column.StoreDatabase;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;

/**
 * Measures how close RocksDB is to delaying writes, which would also delay commits and the reads
 * that wait for them. Stateless.
 */
public final class CompactionBacklog {
  /** Number of flushed files from which writers are slowed. */
  private static final int FIRST_FILES =
      2 * StoreFamilies.YOUNG_FILES + StoreFamilies.YOUNG_FILES / 2;

  /** RocksDB's {@code soft_pending_compaction_bytes_limit}. Writers are slowed from half of it. */
  private static final double SLOWDOWN_BYTES = 64L << 30;

  private CompactionBacklog() {}

  /** Returns 0 if compactions keep up, and 1 at RocksDB's own limit. Reads only memory. */
  public static double of(SharedStore store) {
    List<String> families = new ArrayList<>(List.of(StoreDatabase.DATA, StoreDatabase.CHANGES));
    if (store.database().layout().hasHeads()) {
      families.add(StoreDatabase.HEADS);
    }
    try {
      WriteBacklog backlog = WriteBacklog.of(
          store.database().db(), families.stream().map(store.database()::family).toList());
      return of(backlog.flushedFiles(), backlog.compactionBytes());
    } catch (RocksDBException e) {
      throw StoreDatabase.failed("measuring the backlog of compactions", e);
    }
  }

  static double of(long flushedFiles, long pendingBytes) {
    double byFiles =
        (double) (flushedFiles - FIRST_FILES) / (StoreFamilies.SLOWDOWN_FILES - FIRST_FILES);
    double byBytes = 2 * pendingBytes / SLOWDOWN_BYTES - 1;
    return Math.min(1, Math.max(0, Math.max(byFiles, byBytes)));
  }
}
