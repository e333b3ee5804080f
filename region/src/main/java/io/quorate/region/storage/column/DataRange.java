package io.quorate.region.storage.column;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.region.mvcc.VersionKey;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LevelMetaData;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.SstFileMetaData;

/** Bounds and sizes of a key range in the column family {@code data}. Stateless. */
public final class DataRange {
  private DataRange() {}

  public static byte[] lower(KeyRange range) {
    return VersionKey.bound(Keyspace.USER, range.start());
  }

  public static byte[] upper(Bytes end) {
    return end.isEmpty() ? VersionKey.endOf(Keyspace.USER) : VersionKey.bound(Keyspace.USER, end);
  }

  static long bytes(StoreDatabase database, RegionColumnRanges.FamilySlice slice) {
    try (Slice from = new Slice(slice.lower().unsafeArray());
        Slice to = new Slice(slice.upper().unsafeArray())) {
      long[] sizes = database
          .db()
          .getApproximateSizes(
              database.family(slice.family()),
              List.of(new Range(from, to)),
              SizeApproximationFlag.INCLUDE_FILES,
              SizeApproximationFlag.INCLUDE_MEMTABLES);
      return sizes[0];
    }
  }

  /** Estimates the size of a range of storage keys in the files of any family. */
  public static long fileBytes(RocksDB db, ColumnFamilyHandle family, byte[] lower, byte[] upper) {
    try (Slice from = new Slice(lower);
        Slice to = new Slice(upper)) {
      return db.getApproximateSizes(
              family, List.of(new Range(from, to)), SizeApproximationFlag.INCLUDE_FILES)[0];
    }
  }

  /**
   * Returns the last keys of those files of the family's deepest level that end inside the slice,
   * in order.
   */
  public static List<Bytes> fileEnds(StoreDatabase database, RegionColumnRanges.FamilySlice slice) {
    List<SstFileMetaData> deepest =
        database.db().getColumnFamilyMetaData(database.family(slice.family())).levels().stream()
            .map(LevelMetaData::files)
            .filter(files -> !files.isEmpty())
            .reduce(List.of(), (upper, lower) -> lower);
    return deepest.stream()
        .map(file -> Bytes.wrap(file.largestKey()))
        .filter(last -> last.compareTo(slice.lower()) >= 0 && last.compareTo(slice.upper()) < 0)
        .sorted()
        .distinct()
        .toList();
  }

  /**
   * Counts the deletions that have not yet been compacted with the versions they delete: in the
   * files of the range, and in the memtables of all ranges.
   */
  public static long removals(StoreDatabase database, RegionColumnRanges.FamilySlice slice) {
    RocksDB db = database.db();
    ColumnFamilyHandle handle = database.family(slice.family());
    byte[] from = slice.lower().unsafeArray();
    byte[] to = slice.upper().unsafeArray();
    try {
      long removals = db.getLongProperty(handle, "rocksdb.num-deletes-active-mem-table")
          + db.getLongProperty(handle, "rocksdb.num-deletes-imm-mem-tables");
      byte[] family = handle.getName();
      for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
        if (Arrays.equals(file.columnFamilyName(), family)
            && Arrays.compareUnsigned(file.smallestKey(), to) < 0
            && Arrays.compareUnsigned(file.largestKey(), from) >= 0) {
          removals += file.numDeletions();
        }
      }
      return removals;
    } catch (RocksDBException e) {
      throw StoreDatabase.failed("counting deletions in " + slice, e);
    }
  }
}
