package io.quorate.raft.storage;

import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Makes all writes of a database hang until it is closed: the memtables of a family are full, and
 * no flush runs.
 */
public final class StalledWrites implements AutoCloseable {
  private final RocksDB db;

  public StalledWrites(RaftDatabase database) throws RocksDBException {
    db = database.db();
    db.pauseBackgroundWork();
    while (db.getLongProperty("rocksdb.is-write-stopped") == 0) {
      db.put(new byte[1], new byte[1]);
      MemtableFlush.begin(database);
    }
  }

  @Override
  public void close() throws RocksDBException {
    db.continueBackgroundWork();
  }
}
