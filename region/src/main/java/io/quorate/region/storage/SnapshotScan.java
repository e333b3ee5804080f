package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.column.LeaseColumnFamily;
import io.quorate.region.storage.column.RegionColumnRanges;
import io.quorate.region.storage.column.RegionColumnRanges.FamilySlice;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.SnapshotChunk;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Reads all records of a region in chunks, family by family and in key order. No iterator stays
 * open between two chunks: it would keep memtables and compacted files for as long as a receiver
 * takes. Not thread-safe. Blocks on disk I/O.
 */
final class SnapshotScan {
  /** Heap of a record in addition to its bytes. */
  private static final int RECORD_OVERHEAD = 96;

  private final StoreDatabase database;
  private final ReadOptions asOf;
  private final RegionDescriptor region;
  private final int chunkBytes;
  private final Runnable afterRecord;
  private final Deque<FamilySlice> remaining;

  /**
   * @param slices see {@link #slices}
   * @param chunkBytes a chunk ends with the record that reaches this size
   */
  SnapshotScan(
      StoreDatabase database,
      ReadOptions asOf,
      RegionDescriptor region,
      List<FamilySlice> slices,
      int chunkBytes,
      Runnable afterRecord) {
    this.database = database;
    this.asOf = asOf;
    this.region = region;
    this.chunkBytes = chunkBytes;
    this.afterRecord = afterRecord;
    this.remaining = new ArrayDeque<>(slices);
  }

  /**
   * Returns the ranges that contain a snapshot's records, in the order in which they are sent. The
   * leases of all regions are mixed, so theirs is the whole family.
   */
  static List<FamilySlice> slices(RegionDescriptor region, boolean withHeads) {
    List<FamilySlice> slices = new ArrayList<>(RegionColumnRanges.of(region.id(), region.range()));
    if (withHeads) {
      // Before the values: by their lengths a store finds the blob files of a failed download.
      slices.add(0, slices.get(0).in(StoreDatabase.SIZES));
      slices.add(HeadIndex.slice(region.range()));
    }
    slices.add(new FamilySlice(StoreDatabase.LEASE, Bytes.EMPTY, Bytes.wrap(new byte[] {-1})));
    return slices;
  }

  /** Omits all records up to the end of a chunk that another scan of the same state returned. */
  void skipPast(SnapshotChunk chunk) {
    Bytes last = chunk.lastKey();
    while (!remaining.isEmpty()) {
      FamilySlice slice = remaining.removeFirst();
      if (slice.family().equals(chunk.family())
          && last.compareTo(slice.lower()) >= 0
          && last.compareTo(slice.upper()) < 0) {
        remaining.addFirst(new FamilySlice(slice.family(), last.next(), slice.upper()));
        return;
      }
    }
    throw new IllegalArgumentException("the chunk does not belong to region " + region.id());
  }

  /** Returns the next records; empty after the last one. */
  Optional<SnapshotChunk> next() {
    while (!remaining.isEmpty()) {
      FamilySlice slice = remaining.getFirst();
      Collector chunk = new Collector();
      boolean ended = read(slice, chunk);
      remaining.removeFirst();
      if (!ended) {
        Bytes last = chunk.entries.get(chunk.entries.size() - 1).key();
        remaining.addFirst(new FamilySlice(slice.family(), last.next(), slice.upper()));
      }
      if (!chunk.entries.isEmpty()) {
        return Optional.of(new SnapshotChunk(slice.family(), chunk.entries));
      }
    }
    return Optional.empty();
  }

  /** Returns whether the slice has ended before the chunk was full. */
  private boolean read(FamilySlice slice, Collector chunk) {
    byte[] from = slice.lower().unsafeArray();
    try {
      if (slice.family().equals(StoreDatabase.LEASE)) {
        return LeaseColumnFamily.copyFrom(
            database, asOf, region.id(), region.range(), any -> true, from, chunk);
      }
      try (Slice upper = new Slice(slice.upper().unsafeArray());
          ReadOptions bounded = new ReadOptions(asOf).setIterateUpperBound(upper);
          RocksIterator at = database.db().newIterator(database.family(slice.family()), bounded)) {
        for (at.seek(from); StoreDatabase.isValid(at); at.next()) {
          if (!chunk.put(at.key(), at.value())) {
            return false;
          }
        }
        return true;
      }
    } catch (RocksDBException e) {
      throw database.readFailed("reading a snapshot of region " + region.id(), e);
    }
  }

  private final class Collector implements LeaseColumnFamily.BoundedSink {
    private final List<SnapshotChunk.Entry> entries = new ArrayList<>();
    private long bytes;

    @Override
    public boolean put(byte[] key, byte[] value) {
      entries.add(new SnapshotChunk.Entry(Bytes.wrap(key), Bytes.wrap(value)));
      bytes += key.length + value.length + RECORD_OVERHEAD;
      afterRecord.run();
      return bytes < chunkBytes;
    }
  }
}
