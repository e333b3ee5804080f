package io.quorate.region.storage.column;

import io.quorate.concurrent.Termination;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import io.quorate.region.storage.column.RegionColumnRanges.FamilySlice;
import io.quorate.region.storage.format.Head;
import io.quorate.region.storage.format.RegionMeta;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractSlice;
import org.rocksdb.DirectSlice;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/** Takes the lengths of long values from {@code sizes}, and reads only the rest of {@code data}. */
/*
 * An iterator loads the blob of every record on which it stops, and RocksDB's Java API cannot prevent that. But it checks its upper
 * bound first, and the bound may change before each seek. So the scan of data ends before each long value, and starts again after it.
 *
 * The result does not rely on sizes being exact. A long value without a length is read. A length can outlive its version, since stores
 * may differ in what they call long. So it is used only if garbage collection cannot have removed the version.
 */
final class BlobSkippingScan implements VersionLengths {

  /** A value with a longer storage key is read. That costs little more than its key does. */
  private static final int BOUND_BYTES = 4 << 10;

  private final StoreDatabase database;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final FamilySlice versions;
  private final FamilySlice headRange;
  private final ByteBuffer boundBytes;
  private final DirectSlice bound;
  private final RocksIterator data;
  private final RocksIterator heads;
  private final RocksIterator sizes;
  private final long gcSafePoint;

  private Head head = Head.NONE;

  /** Storage key of the version of {@link #head}; null after the last head. */
  private byte @Nullable [] headPlace;

  BlobSkippingScan(StoreDatabase database, KeyRange range, LongSupplier gcSafePoint) {
    this.database = database;
    this.versions = RegionColumnRanges.byKey(range).get(0);
    this.headRange = HeadIndex.slice(range);
    byte[] end = versions.upper().unsafeArray();
    this.boundBytes =
        ByteBuffer.allocateDirect(Math.max(BOUND_BYTES, end.length)).put(0, end);
    this.bound = new DirectSlice(boundBytes, end.length);
    Snapshot moment = database.db().getSnapshot();
    opened.push(() -> database.db().releaseSnapshot(moment));
    this.data = open(StoreDatabase.DATA, bound, moment);
    this.sizes = open(StoreDatabase.SIZES, new Slice(end), moment);
    this.heads = open(StoreDatabase.HEADS, new Slice(headRange.upper().unsafeArray()), moment);
    // After the snapshot, so that it covers every removal that the snapshot shows.
    this.gcSafePoint = gcSafePoint.getAsLong();
  }

  private RocksIterator open(String family, AbstractSlice<?> upper, Snapshot moment) {
    opened.push(upper);
    ReadOptions options = new ReadOptions()
        .setFillCache(false)
        .setTotalOrderSeek(true)
        .setSnapshot(moment)
        .setIterateUpperBound(upper);
    opened.push(options);
    RocksIterator records = database.db().newIterator(database.family(family), options);
    opened.push(records);
    return records;
  }

  @Override
  public boolean scan(Visitor visitor) {
    try {
      heads.seek(headRange.lower().unsafeArray());
      readHead();
      byte[] from = versions.lower().unsafeArray();
      for (sizes.seek(from); StoreDatabase.isValid(sizes); sizes.next()) {
        byte[] place = sizes.key();
        if (place.length > boundBytes.capacity()) {
          continue;
        }
        if (!visitRange(from, place, visitor)) {
          return false;
        }
        boolean exists =
            VersionKey.revision(place) > gcSafePoint || Arrays.equals(place, headPlace);
        if (exists && !visit(place, (int) RegionMeta.number(sizes.value(), "length"), visitor)) {
          return false;
        }
        from = exists ? Arrays.copyOf(place, place.length + 1) : place;
      }
      return visitRange(from, versions.upper().unsafeArray(), visitor);
    } catch (RocksDBException e) {
      throw database.readFailed("measuring a range", e);
    }
  }

  private boolean visitRange(byte[] from, byte[] end, Visitor visitor) throws RocksDBException {
    boundBytes.put(0, end);
    bound.setLength(end.length);
    byte[] start = new byte[VersionRecord.HEAD_BYTES];
    for (data.seek(from); StoreDatabase.isValid(data); data.next()) {
      byte[] place = data.key();
      int valueBytes = VersionRecord.valueBytes(start, data.value(start));
      if (!visitHeadsBefore(place, visitor) || !visit(place, valueBytes, visitor)) {
        return false;
      }
    }
    return visitHeadsBefore(end, visitor);
  }

  /** Visits a version of {@code data}, and passes its head, which may hold it a second time. */
  private boolean visit(byte[] place, int valueBytes, Visitor visitor) throws RocksDBException {
    if (Arrays.equals(place, headPlace)) {
      heads.next();
      readHead();
    }
    return visitor.visit(place, valueBytes);
  }

  private boolean visitHeadsBefore(byte[] end, Visitor visitor) throws RocksDBException {
    while (headPlace != null && Arrays.compareUnsigned(headPlace, end) < 0) {
      if (head.inPlace() && !visitor.visit(headPlace, head.valueBytes())) {
        return false;
      }
      heads.next();
      readHead();
    }
    return true;
  }

  private void readHead() throws RocksDBException {
    if (StoreDatabase.isValid(heads)) {
      head = Head.decode(heads.value());
      headPlace = VersionKey.encode(Keyspace.USER, HeadIndex.userKey(heads.key()), head.version());
    } else {
      headPlace = null;
    }
  }

  @Override
  public void close() {
    Termination.closeAll(opened);
  }
}
