package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.region.mvcc.KeyCounter;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.storage.cache.BlockCounter;
import io.quorate.region.storage.cache.KeyCounts;
import io.quorate.region.storage.column.NewestReader;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.column.VersionCursor;
import io.quorate.region.storage.column.VersionScan;
import io.quorate.region.storage.format.Head;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The stored versions of a region. Reads the newest ones through the cache. Thread-safe; the
 * returned scans are not.
 */
final class RocksView implements VersionSource {
  private final SharedStore store;
  private final ApplySequence sequence;
  private final Predicate<Bytes> owned;
  private final KeyCounts counts;
  private final LongSupplier oldestReadable;
  private final NewestReader disk;

  /**
   * @param owned returns whether the region contains the key now; the sequence covers only writes
   *     of such keys
   * @param oldestReadable returns {@link RegionStore#oldestReadable}
   */
  RocksView(
      SharedStore store,
      ApplySequence sequence,
      Predicate<Bytes> owned,
      KeyCounts counts,
      LongSupplier oldestReadable,
      NewestReader disk) {
    this.disk = disk;
    this.store = store;
    this.sequence = sequence;
    this.owned = owned;
    this.counts = counts;
    this.oldestReadable = oldestReadable;
  }

  @Override
  public Version newest(Bytes key) {
    Version cached = store.cache().get(key);
    if (cached != null) {
      return cached;
    }
    return load(List.of(key)).get(0);
  }

  /**
   * Reads the newest versions of the first keys from disk, see {@link NewestReader#versions}, and
   * caches them.
   */
  List<Version> load(List<Bytes> keys) {
    long mark = sequence.mark();
    List<Version> versions = new ArrayList<>(keys.size());
    for (Head head : disk.versions(keys)) {
      Bytes key = keys.get(versions.size());
      store.cache().fill(key, head, () -> sequence.isUnchanged(mark) && owned.test(key));
      versions.add(head.version());
    }
    return versions;
  }

  @Override
  public Version head(Bytes key) {
    Head cached = store.cache().head(key);
    return (cached != null ? cached : heads(List.of(key)).get(0)).version();
  }

  /** Reads the heads of the keys from disk. */
  List<Head> heads(List<Bytes> keys) {
    return disk.heads(keys);
  }

  @Override
  public Version at(Bytes key, long revision) {
    Version newest = newest(key);
    if (newest.modRevision() <= revision) {
      return newest;
    }
    return VersionScan.first(
        VersionCursor.ofData(store.database(), KeyRange.single(key)), revision);
  }

  /**
   * Returns the version of an entry in the change index; {@link Version#NONE} if it was collected.
   */
  Version indexedVersion(IndexedChange change) {
    Version cached = store.cache().get(change.key());
    if (cached != null && isVersionOf(change, cached)) {
      return cached;
    }
    byte[] storageKey = VersionKey.encode(
        Keyspace.USER, change.key(), change.revision(), change.place().sub(), change.delete());
    byte[] record = store.database().read(StoreDatabase.DATA, storageKey);
    if (record == null && store.database().hasVersionsInPlace()) {
      Head head = Objects.requireNonNull(store.database().heads())
          .getAll(List.of(change.key()))
          .get(0);
      if (head != null && head.inPlace() && isVersionOf(change, head.version())) {
        return head.version();
      }
      // It may have been replaced between the two reads. Then it stays in data.
      record = store.database().read(StoreDatabase.DATA, storageKey);
    }
    return record == null ? Version.NONE : VersionRecord.decode(storageKey, record, true);
  }

  private static boolean isVersionOf(IndexedChange change, Version version) {
    return version.modRevision() == change.revision()
        && version.sub() == change.place().sub();
  }

  @Override
  public KeyCursor keyCursor(KeyRange range, long revision, boolean values) {
    return disk.scan(range, revision, values);
  }

  @Override
  public KeyCursor scanReverse(KeyRange range, long revision, boolean values) {
    return disk.scanReverse(range, revision, values);
  }

  @Override
  public Optional<KeyCounter> counter(KeyRange range, long revision) {
    return Optional.of(new BlockCounter(this, counts, oldestReadable, range, revision));
  }

  @Override
  public Optional<KeyRange> emptyAround(Bytes key, long revision) {
    return counts.emptyAround(key, revision);
  }
}
