package io.quorate.raft.storage;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Checks the column families of an existing database. The empty family {@code segments} marks a
 * database whose newest log entries are in files beside it. Versions that do not know these files
 * refuse to open the family. Stateless.
 */
final class KnownFamilies {
  private static final String SEGMENTS = "segments";

  private KnownFamilies() {}

  /**
   * Returns whether the database has segments, and then adds their family to those that are opened.
   *
   * @param specs families that the caller knows
   * @param opened receives the native objects
   * @throws IllegalStateException if the database has other families
   */
  static boolean check(
      Path directory, Map<String, ColumnFamilyOptions> specs, Deque<AutoCloseable> opened)
      throws RocksDBException {
    boolean segmented = false;
    for (String name : existing(directory)) {
      if (name.equals(SEGMENTS)) {
        segmented = true;
      } else if (!specs.containsKey(name)) {
        throw new IllegalStateException(
            "data directory " + directory + " contains the column family " + name
                + ", which this version does not support: run the newer version that wrote it");
      }
    }

    if (segmented) {
      specs.put(SEGMENTS, options(opened));
    }
    return segmented;
  }

  /**
   * Removes the on-demand families that do not exist from those that are opened, and returns them.
   */
  static Map<String, ColumnFamilyOptions> removeMissing(
      Path directory, List<FamilySpec> callerFamilies, Map<String, ColumnFamilyOptions> specs)
      throws RocksDBException {
    List<String> existing = existing(directory);
    Map<String, ColumnFamilyOptions> missing = new HashMap<>();
    for (FamilySpec family : callerFamilies) {
      if (family.onDemand() && !existing.contains(family.name())) {
        missing.put(family.name(), specs.remove(family.name()));
      }
    }
    return missing;
  }

  private static List<String> existing(Path directory) throws RocksDBException {
    try (Options plain = new Options()) {
      return RocksDB.listColumnFamilies(plain, directory.toString()).stream()
          .map(name -> new String(name, StandardCharsets.UTF_8))
          .toList();
    }
  }

  /** Marks an open database. The mark is durable when the method returns. */
  static void markSegmented(RocksDB db, Deque<AutoCloseable> opened) throws RocksDBException {
    opened.push(db.createColumnFamily(
        new ColumnFamilyDescriptor(SEGMENTS.getBytes(StandardCharsets.UTF_8), options(opened))));
  }

  private static ColumnFamilyOptions options(Deque<AutoCloseable> opened) {
    ColumnFamilyOptions options = new ColumnFamilyOptions().setWriteBufferSize(64 << 10);
    opened.push(options);
    return options;
  }
}
