package io.quorate.raft.storage;

import io.quorate.api.Internal;
import java.util.regex.Pattern;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Estimates the disk space that the largest compaction needs. RocksDB limits the size of all
 * compactions but one: that of the flushed files rewrites the whole first level too, which grows
 * while compactions are behind. Stateless.
 *
 * @hidden
 */
@Internal
public final class CompactionSpace {
  /** A row of RocksDB's property "levelstats": the level, its files, and their size in MiB. */
  private static final Pattern LEVEL = Pattern.compile("(?m)^ *(\\d+) +\\d+ +(\\d+) *$");

  private CompactionSpace() {}

  /** Returns the bytes for the family that needs most. Reads only memory. */
  public static long of(RaftDatabase database) {
    RocksDB db = database.db();
    long most = 0;
    try {
      for (ColumnFamilyHandle family : database.families().byName().values()) {
        long files = fileBytes(
            db.getProperty(family, "rocksdb.levelstats"),
            db.getLongProperty(family, "rocksdb.base-level"));
        most = Math.max(most, files);
      }
    } catch (RocksDBException e) {
      throw new IllegalStateException("cannot read the sizes of RocksDB's levels", e);
    }
    return most;
  }

  private static long fileBytes(String levels, long firstLevel) {
    return LEVEL
        .matcher(levels)
        .results()
        .filter(row -> Long.parseLong(row.group(1)) <= firstLevel)
        .mapToLong(row -> Long.parseLong(row.group(2)) << 20)
        .sum();
  }
}
