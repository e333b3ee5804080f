package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.region.command.ComputeChecksum;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import io.quorate.region.storage.column.DataRange;
import io.quorate.region.storage.column.HeadCheck;
import io.quorate.region.storage.column.LeaseColumnFamily;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.column.VersionCursor;
import io.quorate.region.storage.column.VersionLengths;
import io.quorate.region.storage.dedupe.DedupeStore;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/**
 * Computes the checksum of a region's replicated records at the moment of its creation, which must
 * be on the apply thread. {@link #run} may be called later, on any thread. Must be closed, since it
 * keeps RocksDB from dropping old data.
 */
/*
 * The checksum includes the versions above the revision, and for each key the version visible at the revision, unless
 * it is a tombstone. Garbage collection never removes any of these, since the revision is not below the GC safe point.
 * Other records are left out from the moment at which any release may remove them.
 */
public final class RegionChecksum implements AutoCloseable {
  private static final long SPREAD = 0x9e3779b97f4a7c15L;

  private final SharedStore store;
  private final RegionStore.State state;
  private final KeyRange range;
  private final boolean full;
  private final long index;
  private final long revision;
  private final boolean indexed;
  private final Optional<RegionCounters> counters;
  private final Snapshot snapshot;
  private long sum;
  private long count;
  private volatile boolean cancelled;
  private @Nullable RegionCounters scanned;

  /** The last version at or below the revision. It hides the older ones of its key. */
  private byte @Nullable [] shown;

  /**
   * Result of the computation.
   *
   * @param index index of the log entry at which the state was pinned
   * @param revision versions visible at or above it are included
   * @param sum checksum of these versions, in order
   * @param count number of these versions
   */
  public record Sum(long index, long revision, long sum, long count) {}

  /** @param indexed whether every key has its head */
  RegionChecksum(
      SharedStore store,
      RegionStore.State state,
      long index,
      ComputeChecksum request,
      boolean indexed,
      Optional<RegionCounters> counters) {
    this.counters = counters;
    this.indexed = indexed;
    this.store = store;
    this.state = state;
    this.range = state.descriptor().range();
    this.full = request.full();
    this.index = index;
    this.revision = Math.max(request.revision(), state.gcSafePoint());
    this.snapshot = store.database().db().getSnapshot();
  }

  /**
   * Compares the replica's index of newest versions with these. Returns the first keys for which
   * they differ, at most {@link HeadCheck#MAX_KEYS}.
   */
  public List<Bytes> wronglyIndexedKeys() {
    try {
      return store.database().heads() == null
          ? List.of()
          : HeadCheck.mismatches(store.database(), range, snapshot, indexed, this::checkCancelled);
    } catch (RocksDBException e) {
      throw store.database().readFailed("checking the index of newest versions", e);
    }
  }

  /**
   * Compares the replica's counters, if it has any, with what {@link #run} has counted. Describes a
   * difference.
   */
  public Optional<String> wrongCounters() {
    RegionCounters found = Objects.requireNonNull(scanned, "the range has not been scanned");
    return counters
        .filter(kept -> !kept.equals(found))
        .map(kept -> "kept " + kept + ", scanned " + found);
  }

  /** Scans the whole range and returns the checksum. */
  public Sum run() {
    sum = 0;
    count = 0;
    try (Slice lower = new Slice(DataRange.lower(range));
        Slice upper = new Slice(DataRange.upper(range.end()));
        ReadOptions options = new ReadOptions()
            .setSnapshot(snapshot)
            .setTotalOrderSeek(true)
            .setFillCache(false)
            .setIterateLowerBound(lower)
            .setIterateUpperBound(upper)) {
      sumVersions();
      sumAll(StoreDatabase.LOCK, options, record -> true);
      sumAll(StoreDatabase.TXN, options, record -> true);
      if (full) {
        sumAll(
            StoreDatabase.DEDUPE, options, record -> DedupeStore.revision(record) > retryHorizon());
        sumLeasesAndChanges();
      }

    } catch (RocksDBException e) {
      throw store.database().readFailed("computing the region checksum", e);
    }
    return new Sum(index, revision, sum, count);
  }

  /** Counts in the same scan, since each one reads all values. */
  private void sumVersions() {
    shown = null;
    VersionCursor versions = VersionCursor.pinned(store.database(), range, snapshot);
    scanned = SizeScan.count(VersionLengths.of(versions), () -> sumVersion(versions));
  }

  private void sumVersion(VersionCursor version) {
    checkCancelled();
    byte[] place = version.place();
    if (VersionKey.revision(place) <= revision) {
      boolean hidden = shown != null && VersionKey.sameKey(shown, place);
      shown = place;
      if (hidden || VersionKey.isTombstone(place)) {
        return;
      }
    }
    add(hash(place, version.version(true)));
    count++;
    if (full && VersionKey.revision(place) > retryHorizon()) {
      add(VersionRecord.idempotencyHash(version.recordStart()));
    }
  }

  /** Returns the revision above which all replicas recognize retries. */
  private long retryHorizon() {
    return IdempotencyKey.horizon(state.gcSafePoint(), state.position().lastRevision());
  }

  private void sumLeasesAndChanges() throws RocksDBException {
    RegionId region = state.descriptor().id();
    try (ReadOptions options =
        new ReadOptions().setSnapshot(snapshot).setTotalOrderSeek(true).setFillCache(false)) {
      LeaseColumnFamily.copy(
          store.database(),
          options,
          region,
          range,
          one -> one.isLive() || one.isMark(state.gcSafePoint()),
          this::add);
      try (Slice end = new Slice(ChangeRecord.key(region, Long.MAX_VALUE, 0));
          RocksIterator entry = store
              .database()
              .db()
              .newIterator(
                  store.database().family(StoreDatabase.CHANGES),
                  options.setIterateUpperBound(end))) {
        // Only those under the region's own id: a replica from a snapshot has none of former
        // regions.
        for (entry.seek(ChangeRecord.key(region, revision + 1, 0));
            StoreDatabase.isValid(entry);
            entry.next()) {
          ChangeRecord.Change change = ChangeRecord.decode(entry.value());
          if (range.contains(change.key())) {
            add(entry.key(), change.key().unsafeArray());
            add(change.delete() ? 1 : 0);
          }
        }
      }
    }
  }

  /** Adds records that are stored by key. They do not count as versions. */
  private void sumAll(String family, ReadOptions options, Predicate<byte[]> included)
      throws RocksDBException {
    try (RocksIterator entry =
        store.database().db().newIterator(store.database().family(family), options)) {
      for (entry.seekToFirst(); StoreDatabase.isValid(entry); entry.next()) {
        byte[] record = entry.value();
        if (included.test(record)) {
          add(entry.key(), record);
        }
      }
    }
  }

  private void add(byte[] key, byte[] record) {
    CRC32C crc = new CRC32C();
    crc.update(key, 0, key.length);
    crc.update(record, 0, record.length);
    add(crc.getValue());
  }

  private void add(long hash) {
    sum = (sum ^ hash) * SPREAD;
  }

  private static long hash(byte[] place, Version version) {
    CRC32C crc = new CRC32C();
    crc.update(place, 0, place.length);
    crc.update(version.value().unsafeArray(), 0, version.value().length());
    return crc.getValue()
        + 31
            * (version.createRevision()
                + 31 * (version.version() + 31 * (version.lease() + version.ttlMillis())));
  }

  /** Makes the scans end with a {@link CancellationException}. Thread-safe. */
  public void cancel() {
    cancelled = true;
  }

  private void checkCancelled() {
    if (cancelled) {
      throw new CancellationException();
    }
  }

  @Override
  public void close() {
    store.database().db().releaseSnapshot(snapshot);
    snapshot.close();
  }
}
