package io.quorate.raft.storage;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** The column families of an open database, and those that may still be created. Thread-safe. */
final class ColumnFamilies {
  private final RocksDB db;
  private final Map<String, ColumnFamilyHandle> handles;
  private final Map<String, ColumnFamilyOptions> onDemand;

  /**
   * A flush holds the read lock. If it missed a new family, it would make only parts of unlogged
   * batches durable.
   */
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

  /** @param onDemand options of the families that did not exist when the database was opened */
  ColumnFamilies(
      RocksDB db,
      Map<String, ColumnFamilyHandle> handles,
      Map<String, ColumnFamilyOptions> onDemand) {
    this.db = db;
    this.handles = new ConcurrentHashMap<>(handles);
    this.onDemand = Map.copyOf(onDemand);
  }

  Map<String, ColumnFamilyHandle> byName() {
    return Collections.unmodifiableMap(handles);
  }

  ColumnFamilyHandle get(String name) {
    ColumnFamilyHandle handle = handles.get(name);
    if (handle == null) {
      throw new IllegalArgumentException(
          "no column family " + name + ", known are " + handles.keySet());
    }
    return handle;
  }

  /**
   * Creates a family unless it exists. It is durable when the method returns.
   *
   * @param opened receives the new handle
   */
  void create(String name, Deque<AutoCloseable> opened) throws RocksDBException {
    lock.writeLock().lock();
    try {
      ColumnFamilyOptions options = onDemand.get(name);
      if (options != null && !handles.containsKey(name)) {
        ColumnFamilyHandle created = db.createColumnFamily(
            new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.UTF_8), options));
        opened.push(created);
        handles.put(name, created);
      }
    } finally {
      lock.writeLock().unlock();
    }
  }

  /** Flushes all families together. */
  void flush(boolean wait) throws RocksDBException {
    lock.readLock().lock();
    try (FlushOptions options = new FlushOptions().setWaitForFlush(wait).setAllowWriteStall(true)) {
      db.flush(options, List.copyOf(handles.values()));
    } finally {
      lock.readLock().unlock();
    }
  }
}
