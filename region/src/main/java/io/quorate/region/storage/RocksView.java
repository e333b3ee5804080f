package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.KeyCounter;
import io.quorate.region.mvcc.KeyWalk;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionSource;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The stored versions of a region. Reads the newest ones through the cache. Thread-safe; the returned scans are not.
 */
final class RocksView implements VersionSource {
  private final SharedStore store;
  private final ApplySequence sequence;
  private final Predicate<Bytes> owned;
  private final KeyCounts counts;
  private final LongSupplier gcSafePoint;

  /**
   * @param owned returns whether the region contains the key now; the sequence covers only writes of such keys
   * @param gcSafePoint returns the region's GC safe point
   */
  RocksView(
      SharedStore store,
      ApplySequence sequence,
      Predicate<Bytes> owned,
      KeyCounts counts,
      LongSupplier gcSafePoint) {
    this.store = store;
    this.sequence = sequence;
    this.owned = owned;
    this.counts = counts;
    this.gcSafePoint = gcSafePoint;
  }

  @Override
  public Version newest(Bytes key) {
    Version cached = store.cache().get(key);
    if (cached != null) {
      return cached;
    }
    long mark = sequence.mark();
    try (PointLookup lookup = new PointLookup(store)) {
      return fill(key, lookup.at(key, NEWEST, true), mark);
    }
  }

  /** Returns the newest version, with a lookup that the caller created while nothing was being applied. */
  Version newest(Bytes key, PointLookup lookup) {
    Version cached = store.cache().get(key);
    return cached != null ? cached : fill(key, lookup.at(key, NEWEST, true), sequence.mark());
  }

  /**
   * Returns the newest version, possibly without its value, with a lookup as for {@link #newest(Bytes, PointLookup)}.
   */
  Version head(Bytes key, PointLookup lookup) {
    Version cached = store.cache().head(key);
    if (cached != null) {
      return cached;
    }
    long mark = sequence.mark();
    Version found = lookup.at(key, NEWEST, false);
    store.cache().fillHead(key, found, () -> sequence.isUnchanged(mark));
    return found;
  }

  private Version fill(Bytes key, Version version, long mark) {
    store.cache().fill(key, version, () -> sequence.isUnchanged(mark) && owned.test(key));
    return version;
  }

  @Override
  public Version at(Bytes key, long revision) {
    Version newest = newest(key);
    if (newest.modRevision() <= revision) {
      return newest;
    }
    try (PointLookup lookup = new PointLookup(store)) {
      return lookup.at(key, revision, true);
    }
  }

  /**
   * Returns the version of an entry in the change index. The version is on disk together with the entry, but reaches
   * the cache later. So a reader that scans the index during an apply may have to read it from disk.
   */
  Version indexedVersion(NotedChange change) {
    Version found = at(change.key(), change.revision());
    if (found.modRevision() == change.revision()) {
      return found;
    }
    try (PointLookup lookup = new PointLookup(store)) {
      return lookup.at(change.key(), change.revision(), true);
    }
  }

  @Override
  public KeyWalk walk(KeyRange range, long revision, boolean values) {
    return new RocksWalk(store, range, revision, values);
  }

  @Override
  public Optional<KeyCounter> counter(KeyRange range, long revision) {
    return Optional.of(new BlockCounter(this, counts, gcSafePoint, range, revision));
  }
}
