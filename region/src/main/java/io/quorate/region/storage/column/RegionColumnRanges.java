package io.quorate.region.storage.column;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.region.mvcc.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;

/**
 * Lists the ranges of a region's data in the column families that all regions of a store share.
 * Snapshots, snapshot installs and deletions use this list. Stateless.
 */
public final class RegionColumnRanges {
  private RegionColumnRanges() {}

  /**
   * A range in one column family.
   *
   * @param lower first key
   * @param upper first key after the range
   */
  public record FamilySlice(String family, Bytes lower, Bytes upper) {
    /** Returns the same range in another family. */
    public FamilySlice in(String other) {
      return new FamilySlice(other, lower, upper);
    }
  }

  /**
   * Returns all ranges of a region, except its meta records and its leases (see
   * {@link LeaseColumnFamily}).
   */
  public static List<FamilySlice> of(RegionId region, KeyRange range) {
    List<FamilySlice> all = new ArrayList<>(byKey(range));
    all.add(changes(region.value(), region.value() + 1));
    return all;
  }

  /**
   * Returns the ranges of records stored by user key. The column family of the versions comes
   * first.
   */
  public static List<FamilySlice> byKey(KeyRange range) {
    Bytes lower = Bytes.wrap(DataRange.lower(range));
    Bytes upper = Bytes.wrap(DataRange.upper(range.end()));
    return List.of(
        new FamilySlice(StoreDatabase.DATA, lower, upper),
        new FamilySlice(StoreDatabase.LOCK, lower, upper),
        new FamilySlice(StoreDatabase.TXN, lower, upper),
        new FamilySlice(StoreDatabase.DEDUPE, lower, upper));
  }

  /**
   * Returns the ranges of records stored by user key in those families that feature levels have
   * added to this store.
   */
  public static List<FamilySlice> optional(StoreDatabase database, KeyRange range) {
    if (database.hasVersionsInPlace()) {
      return List.of(HeadIndex.slice(range), byKey(range).get(0).in(StoreDatabase.SIZES));
    }
    return !database.layout().hasHeads() ? List.of() : List.of(HeadIndex.slice(range));
  }

  /** Adds the deletion of all versions in the range to the batch. */
  public static void deleteVersions(StoreDatabase database, WriteBatch batch, KeyRange range)
      throws RocksDBException {
    delete(database, batch, byKey(range).subList(0, 1));
    delete(database, batch, optional(database, range));
  }

  /**
   * Returns the range of the change index that belongs to the region ids from {@code first} up to
   * {@code end}, exclusive.
   */
  public static FamilySlice changes(long first, long end) {
    return new FamilySlice(StoreDatabase.CHANGES, number(first), number(end));
  }

  /** Returns whether the change index has an entry under the region's id. */
  public static boolean hasChanges(StoreDatabase database, RegionId region) {
    try (Slice end = new Slice(number(region.value() + 1).unsafeArray());
        ReadOptions options = new ReadOptions().setIterateUpperBound(end);
        RocksIterator entry =
            database.db().newIterator(database.family(StoreDatabase.CHANGES), options)) {
      entry.seek(number(region.value()).unsafeArray());
      return StoreDatabase.isValid(entry);
    } catch (RocksDBException e) {
      throw database.readFailed("reading the change index of region " + region, e);
    }
  }

  /** Adds the deletion of the change index under the region's id to the batch. */
  public static void deleteChanges(StoreDatabase database, WriteBatch batch, RegionId region) {
    try {
      delete(database, batch, List.of(changes(region.value(), region.value() + 1)));
    } catch (RocksDBException e) {
      throw StoreDatabase.failed("deleting the change index of region " + region, e);
    }
  }

  /** Adds the deletion of all records stored by user key in the range to the batch. */
  public static void deleteKeys(StoreDatabase database, WriteBatch batch, KeyRange range)
      throws RocksDBException {
    delete(database, batch, byKey(range));
    delete(database, batch, optional(database, range));
  }

  private static void delete(StoreDatabase database, WriteBatch batch, List<FamilySlice> slices)
      throws RocksDBException {
    for (FamilySlice slice : slices) {
      batch.deleteRange(
          database.family(slice.family()),
          slice.lower().unsafeArray(),
          slice.upper().unsafeArray());
      if (slice.family().equals(StoreDatabase.SIZES)) {
        database.blobs().onRangeDeleted();
      }
    }
  }

  private static Bytes number(long region) {
    return Bytes.wrap(new ByteWriter(Long.BYTES).putLong(region).toByteArray());
  }

  /** Adds the deletion of all data of a region to the batch. */
  public static void delete(
      StoreDatabase database, WriteBatch batch, RegionId region, KeyRange range) {
    try {
      delete(database, batch, of(region, range));
      delete(database, batch, optional(database, range));
      LeaseColumnFamily.delete(database, batch, region, range);
    } catch (RocksDBException e) {
      throw StoreDatabase.failed("deleting region " + region, e);
    }
  }
}
