package io.quorate.raft.storage;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Reads RocksDB's numeric properties. The database must stay open during each call. Stateless. */
final class DatabaseProperties {
  static final String TABLES = "rocksdb.total-sst-files-size";
  static final String LIVE_TABLES = "rocksdb.live-sst-files-size";

  private static final List<String> TOTALS = List.of(
      "rocksdb.cur-size-all-mem-tables",
      "rocksdb.estimate-table-readers-mem",
      TABLES,
      LIVE_TABLES,
      "rocksdb.estimate-pending-compaction-bytes",
      "rocksdb.estimate-num-keys",
      "rocksdb.background-errors");

  private static final List<String> SHARED = List.of(
      "rocksdb.block-cache-capacity",
      "rocksdb.block-cache-usage",
      "rocksdb.block-cache-pinned-usage",
      "rocksdb.num-running-compactions",
      "rocksdb.num-running-flushes",
      "rocksdb.actual-delayed-write-rate",
      "rocksdb.is-write-stopped");

  private DatabaseProperties() {}

  /** Returns a property, summed over all families if it exists for each. */
  static long read(RocksDB db, String name) throws RocksDBException {
    return TOTALS.contains(name) ? db.getAggregatedLongProperty(name) : db.getLongProperty(name);
  }

  /** Returns the properties together with the totals of the log writer. */
  static Map<String, Long> readAll(
      RocksDB db, Map<String, ColumnFamilyHandle> families, LogWriter.Stats stats)
      throws RocksDBException {
    Map<String, Long> values = new TreeMap<>();
    for (String name : TOTALS) {
      values.put(name, db.getAggregatedLongProperty(name));
    }
    for (String name : SHARED) {
      values.put(name, db.getLongProperty(name));
    }
    for (Map.Entry<String, ColumnFamilyHandle> family : families.entrySet()) {
      values.put(
          family.getKey() + ".live-sst-files-size",
          db.getLongProperty(family.getValue(), LIVE_TABLES));
    }
    values.put("log.appends", stats.appends());
    values.put("log.syncs", stats.syncs());
    values.put("log.bytes", stats.bytes());
    return values;
  }
}
