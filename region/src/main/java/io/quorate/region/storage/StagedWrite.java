package io.quorate.region.storage;

import io.quorate.model.RegionId;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.RegionMeta;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;

/**
 * An apply write of any size that needs only the memory of one part. After a crash the replica has
 * all of it or nothing. The caller holds the replica's ownership. Not thread-safe. Blocks on disk
 * I/O.
 */
/*
 * The parts are first stored as values in the family meta, where no read sees them. Then each is written in exchange for its
 * copy. From the first exchange until after the last, the applied position is marked as unfinished. A replica that is opened
 * with this mark continues the exchanges; one without it drops the copies. Older builds refuse the mark, and no snapshot
 * is made of it.
 */
final class StagedWrite {
  private final StoreDatabase database;
  private final RegionId region;
  private final long partBytes;
  private WriteBatchEncoder part;
  private int staged;

  /** @param first the first records; they may contain the applied position */
  StagedWrite(StoreDatabase database, RegionId region, long partBytes, WriteBatchEncoder first) {
    this.database = database;
    this.region = region;
    this.partBytes = partBytes;
    this.part = first;
  }

  /** Returns the batch for the next records. Readers see the records of one call together. */
  WriteBatchEncoder next() {
    if (part.length() > partBytes) {
      stage();
    }
    return part;
  }

  /** Returns the batch of the last records. */
  WriteBatchEncoder current() {
    return part;
  }

  /** Returns whether the records so far need more than one batch. */
  boolean isStaged() {
    return staged > 0;
  }

  private void stage() {
    try (WriteBatch batch = new WriteBatch()) {
      if (staged == 0) {
        database.deleteStagedParts(batch, region);
      }
      batch.put(
          database.family(StoreDatabase.META),
          RegionMeta.stagedPart(region, staged++),
          part.toBatch());
      database.writeReplayable(batch);
    } catch (RocksDBException e) {
      throw StoreDatabase.failed("staging a write of region " + region, e);
    }
    part = new WriteBatchEncoder((int) Math.min(part.length(), partBytes));
  }

  /** Writes all records. */
  void commit(RegionMeta.Position position) {
    if (staged == 0) {
      database.writeReplayable(part);
    } else {
      stage();
      exchangeParts(database, region, position);
    }
  }

  /** Completes or drops an interrupted write of a replica that is being opened. */
  static void recover(StoreDatabase database, RegionId region) {
    byte[] applied = database.readMeta(RegionMeta.APPLIED, region);
    if (applied != null && RegionMeta.isUnfinished(applied)) {
      exchangeParts(database, region, RegionMeta.position(applied));
    } else if (database.read(StoreDatabase.META, RegionMeta.stagedPart(region, 0)) != null) {
      try (WriteBatch batch = new WriteBatch()) {
        database.deleteStagedParts(batch, region);
        database.writeReplayable(batch);
      }
    }
  }

  private static void exchangeParts(
      StoreDatabase database, RegionId region, RegionMeta.Position position) {
    try (Slice end = new Slice(RegionMeta.stagedPart(region, Integer.MAX_VALUE));
        ReadOptions options = new ReadOptions().setFillCache(false).setIterateUpperBound(end);
        RocksIterator parts =
            database.db().newIterator(database.family(StoreDatabase.META), options)) {
      for (parts.seek(RegionMeta.stagedPart(region, 0));
          StoreDatabase.isValid(parts);
          parts.next()) {
        try (WriteBatch batch = new WriteBatch(parts.value())) {
          batch.delete(database.family(StoreDatabase.META), parts.key());
          database.putMeta(batch, RegionMeta.APPLIED, region, RegionMeta.unfinished(position));
          database.writeReplayable(batch);
        }
      }
    } catch (RocksDBException e) {
      throw database.readFailed("completing a write of region " + region, e);
    }
    try (WriteBatch batch = new WriteBatch()) {
      database.putMeta(batch, RegionMeta.APPLIED, region, RegionMeta.position(position));
      database.writeReplayable(batch);
    }
  }
}
