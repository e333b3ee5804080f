package io.quorate.region.storage.column;

import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionRecord;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Iterators over a key range in {@code data} and {@code heads}. Both show the same moment, since
 * versions move between the two. Not thread-safe. Must be closed.
 */
final class RangeIterators implements AutoCloseable {
  private final Slice upper;
  private final ReadOptions options;
  private final List<RocksIterator> opened;
  private final RecordIterator data;
  private final @Nullable RecordIterator heads;

  /** @param options closed with the iterators */
  RangeIterators(StoreDatabase database, KeyRange range, ReadOptions options, boolean withHeads) {
    byte[] dataEnd = DataRange.upper(range.end());
    byte[] headsEnd = withHeads ? HeadIndex.slice(range).upper().unsafeArray() : dataEnd;
    // RocksDB takes one bound for both families, whose keys have different encodings.
    this.upper = new Slice(Arrays.compareUnsigned(dataEnd, headsEnd) < 0 ? headsEnd : dataEnd);
    this.options = options.setIterateUpperBound(upper);
    // The filters work only within one key.
    options.setTotalOrderSeek(!range.isSingle()).setPrefixSameAsStart(range.isSingle());
    try {
      this.opened = open(database, options, withHeads);
    } catch (RocksDBException e) {
      options.close();
      upper.close();
      throw database.readFailed("reading a range", e);
    }
    this.data = new RecordIterator(database, opened.get(0), dataEnd);
    this.heads = opened.size() == 1 ? null : new RecordIterator(database, opened.get(1), headsEnd);
  }

  private static List<RocksIterator> open(
      StoreDatabase database, ReadOptions options, boolean withHeads) throws RocksDBException {
    if (!withHeads || !database.hasVersionsInPlace()) {
      RocksIterator data = database.db().newIterator(database.data(), options);
      // The first version may have left data since the check.
      if (!withHeads || !database.hasVersionsInPlace()) {
        return List.of(data);
      }
      data.close();
    }
    return database
        .db()
        .newIterators(List.of(database.data(), database.family(StoreDatabase.HEADS)), options);
  }

  RecordIterator data() {
    return data;
  }

  /** Returns null if they were not requested, or if {@code data} has all versions. */
  @Nullable
  RecordIterator heads() {
    return heads;
  }

  /** Decodes the current record of {@code data}. */
  Version dataVersion(boolean value) {
    return VersionRecord.decode(
        Objects.requireNonNull(data.key()),
        value ? data.value() : data.value(VersionRecord.HEAD_BYTES),
        value);
  }

  @Override
  public void close() {
    opened.forEach(RocksIterator::close);
    options.close();
    upper.close();
  }
}
