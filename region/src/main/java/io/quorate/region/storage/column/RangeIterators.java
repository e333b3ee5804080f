package io.quorate.region.storage.column;

import io.quorate.failure.CorruptDataException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import io.quorate.region.storage.format.Head;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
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
  private static final byte[] NO_BOUND = new byte[0];

  private final StoreDatabase database;
  private final @Nullable Slice lower;
  private final Slice upper;
  private final ReadOptions options;
  private final List<RocksIterator> opened;
  private final RecordIterator data;
  private final @Nullable RecordIterator heads;

  /**
   * Opens iterators that move forward.
   *
   * @param options closed with the iterators
   */
  RangeIterators(StoreDatabase database, KeyRange range, ReadOptions options, boolean withHeads) {
    this(database, range, options, withHeads, /* reverse= */ false);
  }

  private RangeIterators(
      StoreDatabase database,
      KeyRange range,
      ReadOptions options,
      boolean withHeads,
      boolean reverse) {
    this.database = database;
    byte[] dataStart = reverse ? DataRange.lower(range) : NO_BOUND;
    byte[] headsStart = reverse ? HeadIndex.storageKey(range.start()) : NO_BOUND;
    byte[] dataEnd = DataRange.upper(range.end());
    byte[] headsEnd = withHeads ? HeadIndex.slice(range).upper().unsafeArray() : dataEnd;
    // RocksDB takes one bound for both families, whose keys have different encodings.
    this.upper = new Slice(Arrays.compareUnsigned(dataEnd, headsEnd) < 0 ? headsEnd : dataEnd);
    this.lower = reverse
        ? new Slice(Arrays.compareUnsigned(dataStart, headsStart) < 0 ? dataStart : headsStart)
        : null;
    this.options = options.setIterateUpperBound(upper);
    if (lower != null) {
      options.setIterateLowerBound(lower);
    }
    // The filters work only within one key.
    options.setTotalOrderSeek(!range.isSingle()).setPrefixSameAsStart(range.isSingle());
    try {
      this.opened = open(database, options, withHeads);
    } catch (RocksDBException e) {
      closeOptions();
      throw database.readFailed("reading a range", e);
    }
    this.data = new RecordIterator(database, opened.get(0), dataStart, dataEnd);
    this.heads = opened.size() == 1
        ? null
        : new RecordIterator(database, opened.get(1), headsStart, headsEnd);
  }

  /** Opens iterators that also move back, over a range of several keys. */
  static RangeIterators reverse(StoreDatabase database, KeyRange range) {
    return new RangeIterators(
        database, range, new ReadOptions(), /* withHeads= */ true, /* reverse= */ true);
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

  /**
   * Returns the version that a head describes.
   *
   * @param moveData moves the iterator of {@code data} to a storage key, if the value is there
   */
  Version headVersion(
      Bytes key, Head head, boolean value, BiConsumer<RecordIterator, byte[]> moveData) {
    if (!value) {
      return head.version().withoutValue();
    }
    if (head.hasValue()) {
      return head.version();
    }
    byte[] place = VersionKey.encode(Keyspace.USER, key, head.version());
    moveData.accept(data, place);
    if (!Arrays.equals(place, data.key())) {
      throw new CorruptDataException("the newest value of key " + key + " is missing");
    }
    return dataVersion(true);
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
    database.countRecordsRead(data.moves() + (heads == null ? 0 : heads.moves()));
    opened.forEach(RocksIterator::close);
    closeOptions();
  }

  private void closeOptions() {
    options.close();
    upper.close();
    if (lower != null) {
      lower.close();
    }
  }
}
