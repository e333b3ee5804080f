package io.quorate.raft.storage;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.quorate.raft.GroupId;
import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Log entries of one group in the database's family {@code log}. It contains the whole log of a
 * database without segments, and otherwise the entries that were moved out of them. Thread-safe;
 * the order of changes is up to the callers.
 */
final class EntryRows {
  /**
   * Maximum number of entries that are deleted individually. A range tombstone costs readers more
   * than these deletes.
   */
  static final int POINT_DELETES = 128;

  private final RaftDatabase database;
  private final GroupId group;
  private final int family;

  EntryRows(RaftDatabase database, GroupId group) {
    this.database = database;
    this.group = group;
    this.family = database.logFamily().getID();
  }

  void put(WriteBatchEncoder batch, LogEntry entry, PeerIds peers) {
    byte[] key = RaftKeys.log(group, entry.getId().getIndex());
    int length = LogRecord.length(entry);
    int at = batch.beginPut(family, key, length);
    LogRecord.write(entry, peers, key, batch.array(), at, length);
  }

  /**
   * Adds an entry that is already encoded.
   *
   * @param sealed as written by {@link LogRecord#write}
   */
  void put(WriteBatchEncoder batch, long index, byte[] sealed) {
    batch.put(family, RaftKeys.log(group, index), sealed);
  }

  /** Deletes the entries from {@code from} to {@code to}, both inclusive. */
  void delete(WriteBatchEncoder batch, long from, long to) {
    if (to - from < POINT_DELETES) {
      for (long index = from; index <= to; index++) {
        batch.delete(family, RaftKeys.log(group, index));
      }
    } else {
      batch.deleteRange(family, RaftKeys.log(group, from), RaftKeys.log(group, to + 1));
    }
  }

  Optional<byte[]> read(long index) {
    return database.get(database.logFamily(), RaftKeys.log(group, index));
  }

  /** Returns the last index that is at least {@code from}, or 0. */
  long last(long from) {
    try (Slice lower = new Slice(RaftKeys.log(group, from));
        ReadOptions options = new ReadOptions().setIterateLowerBound(lower);
        RocksIterator records = database.db().newIterator(database.logFamily(), options)) {
      records.seekForPrev(RaftKeys.log(group, Long.MAX_VALUE));
      return database.isThere(records) ? RaftKeys.getLong(records.key(), Long.BYTES) : 0;
    }
  }

  /** Returns the first index if it is less than {@code before}, and otherwise {@code before}. */
  long first(long before) {
    try (Slice upper = new Slice(RaftKeys.log(group, before));
        ReadOptions options = new ReadOptions().setIterateUpperBound(upper);
        RocksIterator records = database.db().newIterator(database.logFamily(), options)) {
      records.seek(RaftKeys.log(group, 0));
      return database.isThere(records) ? RaftKeys.getLong(records.key(), Long.BYTES) : before;
    }
  }
}
