package io.quorate.region.storage;

import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.DataRange;
import io.quorate.region.storage.column.StoreDatabase;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** Measures a range by a scan of its versions without their values. Stateless. Blocks on disk I/O. */
final class SizeWalk {
  private static final byte[] NOTHING = new byte[0];

  private SizeWalk() {}

  /**
   * Scans the range.
   *
   * @param maxVersions number of versions after which the scan stops; the result then covers only these
   */
  static KeySizeHistogram measure(StoreDatabase database, KeyRange range, long maxVersions) {
    KeySizeHistogram.Builder marks = new KeySizeHistogram.Builder();
    boolean whole;
    try (Slice lower = new Slice(DataRange.lower(range));
        Slice upper = new Slice(DataRange.upper(range.end()));
        ReadOptions options = new ReadOptions()
            .setTotalOrderSeek(true)
            .setFillCache(false)
            .setIterateLowerBound(lower)
            .setIterateUpperBound(upper);
        RocksIterator versions = database.db().newIterator(database.data(), options)) {
      byte @Nullable [] last = null;
      long seen = 0;
      for (versions.seekToFirst(); versions.isValid() && seen < maxVersions; versions.next()) {
        byte[] place = versions.key();
        long bytes = place.length + (long) versions.value(NOTHING);
        if (last == null || !VersionKey.sameKey(last, place)) {
          marks.key(() -> VersionKey.key(place), !VersionKey.isTombstone(place));
        }
        marks.version(bytes);
        last = place;
        seen++;
      }
      whole = !versions.isValid();
      versions.status();
    } catch (RocksDBException e) {
      throw database.readFailed("estimating the size of a range", e);
    }
    return marks.build(whole);
  }
}
