package io.quorate.region.storage;

import io.quorate.failure.CorruptDataException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.KeyWalk;
import io.quorate.region.mvcc.VersionSource;
import java.util.List;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/** Compares the {@link HeadIndex} of a replica with its versions, in one snapshot. Stateless. Blocks on disk I/O. */
final class HeadCheck {
  private HeadCheck() {}

  /**
   * Checks the heads of a range.
   *
   * @param complete whether every live key must have a head
   * @throws CorruptDataException if a head differs from the newest version of its key
   */
  static void run(SharedStore store, KeyRange range, Snapshot snapshot, boolean complete)
      throws RocksDBException {
    RegionColumnRanges.FamilySlice slice = HeadIndex.slice(range);
    try (Slice upper = new Slice(slice.upper().unsafeArray());
        ReadOptions options = new ReadOptions()
            .setSnapshot(snapshot)
            .setFillCache(false)
            .setIterateUpperBound(upper);
        RocksIterator heads = store.db().newIterator(store.family(slice.family()), options);
        KeyWalk keys =
            new RocksWalk(store, range, VersionSource.NEWEST, /* values= */ true, snapshot)) {
      heads.seek(slice.lower().unsafeArray());
      while (keys.next()) {
        Bytes key = keys.key();
        while (heads.isValid() && HeadIndex.userKey(heads.key()).compareTo(key) < 0) {
          skipWithoutVersion(heads);
        }
        boolean found = heads.isValid() && HeadIndex.userKey(heads.key()).equals(key);
        heads.status();
        if (found
            ? !List.of(Head.SEARCH, Head.of(keys.version())).contains(Head.decode(heads.value()))
            : complete && keys.isLive()) {
          throw mismatch(key);
        }
        if (found) {
          heads.next();
        }
      }
      while (heads.isValid()) {
        skipWithoutVersion(heads);
      }
      heads.status();
    }
  }

  private static void skipWithoutVersion(RocksIterator heads) {
    if (Head.decode(heads.value()).version().isLive()) {
      throw mismatch(HeadIndex.userKey(heads.key()));
    }
    heads.next();
  }

  private static CorruptDataException mismatch(Bytes key) {
    return new CorruptDataException(
        "the index of newest versions differs from the versions of key " + key);
  }
}
