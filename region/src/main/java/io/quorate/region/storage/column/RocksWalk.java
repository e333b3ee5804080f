package io.quorate.region.storage.column;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.KeyWalk;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/**
 * Iterates over the keys of a range in the column family {@code data}. Shows the state at its creation. Not
 * thread-safe. Must be closed.
 */
public final class RocksWalk implements KeyWalk {
  /** Number of versions to step over before a seek. A seek costs about as much as these steps. */
  private static final int STEPS_BEFORE_SEEK = 6;

  private static final byte[] BEFORE_ALL = new byte[VersionKey.SUFFIX_BYTES];

  private final StoreDatabase database;
  private final long revision;
  private final boolean values;
  private final Slice lower;
  private final Slice upper;
  private final ReadOptions options;
  private final RocksIterator versions;
  /** Storage key at the iterator's position, read once per position; null at the end. */
  private byte @Nullable [] at;

  private byte[] place = BEFORE_ALL;
  private boolean started;

  public RocksWalk(StoreDatabase database, KeyRange range, long revision, boolean values) {
    this(database, range, revision, values, null);
  }

  /** @param snapshot state to show instead of the current one; its blocks are not cached */
  RocksWalk(
      StoreDatabase database,
      KeyRange range,
      long revision,
      boolean values,
      @Nullable Snapshot snapshot) {
    this.database = database;
    this.revision = revision;
    this.values = values;
    lower = new Slice(DataRange.lower(range));
    upper = new Slice(DataRange.upper(range.end()));
    // The filters work on single keys, but this iteration spans many.
    options = new ReadOptions()
        .setTotalOrderSeek(true)
        .setIterateLowerBound(lower)
        .setIterateUpperBound(upper);
    if (snapshot != null) {
      options.setSnapshot(snapshot).setFillCache(false);
    }
    versions = database.db().newIterator(database.data(), options);
  }

  @Override
  public boolean next() {
    if (started) {
      leaveKey();
    } else {
      started = true;
      versions.seekToFirst();
      fetch();
    }
    while (at != null) {
      place = at;
      if (VersionKey.revision(place) <= revision) {
        return true;
      }
      reachRevision();
    }
    try {
      versions.status();
    } catch (RocksDBException e) {
      throw database.readFailed("reading a range", e);
    }
    return false;
  }

  /** Moves from a version above the revision to the next one at or below it, of the same key or a later key. */
  private void reachRevision() {
    for (int i = 0; i < STEPS_BEFORE_SEEK; i++) {
      step();
      if (at == null || !VersionKey.sameKey(place, at) || VersionKey.revision(at) <= revision) {
        return;
      }
    }
    versions.seek(VersionKey.seekFrom(place, revision));
    fetch();
  }

  private void leaveKey() {
    for (int i = 0; i < STEPS_BEFORE_SEEK; i++) {
      step();
      if (at == null || !VersionKey.sameKey(place, at)) {
        return;
      }
    }
    versions.seek(VersionKey.after(place));
    fetch();
  }

  private void step() {
    versions.next();
    fetch();
  }

  private void fetch() {
    at = versions.isValid() ? versions.key() : null;
  }

  @Override
  public Bytes key() {
    return VersionKey.key(place);
  }

  @Override
  public boolean isLive() {
    return !VersionKey.isTombstone(place);
  }

  @Override
  public Version version() {
    if (values) {
      return VersionRecord.decode(place, versions.value(), true);
    }
    byte[] head = new byte[VersionRecord.HEAD_BYTES];
    int length = versions.value(head);
    byte[] record = length < head.length ? Arrays.copyOf(head, length) : head;
    return VersionRecord.decode(place, record, false);
  }

  @Override
  public void close() {
    versions.close();
    options.close();
    lower.close();
    upper.close();
  }
}
