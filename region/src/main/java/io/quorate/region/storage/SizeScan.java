package io.quorate.region.storage;

import io.quorate.model.Borders;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.column.VersionCursor;
import org.jspecify.annotations.Nullable;

/**
 * Measures a range by a scan of its versions without their values. Stateless. Blocks on disk I/O.
 */
final class SizeScan {

  private SizeScan() {}

  /**
   * Scans the range.
   *
   * @param maxVersions number of versions after which the scan stops; the result then covers only
   *     these
   */
  static KeySizeHistogram measure(
      StoreDatabase database, KeyRange range, long maxVersions, Runnable afterVersion) {
    KeySizeHistogram.Builder marks = new KeySizeHistogram.Builder();
    boolean whole;
    try (VersionCursor versions = VersionCursor.uncached(database, range)) {
      byte @Nullable [] last = null;
      long seen = 0;
      for (versions.start(); versions.isValid() && seen < maxVersions; versions.next()) {
        byte[] place = versions.place();
        long bytes = place.length + (long) versions.recordBytes();
        if (last == null || !VersionKey.sameKey(last, place)) {
          byte[] before = last;
          marks.key(() -> border(before, place), !VersionKey.isTombstone(place));
        }
        marks.version(bytes);
        last = place;
        seen++;
        afterVersion.run();
      }
      whole = !versions.isValid();
    }
    return marks.build(whole);
  }

  private static Bytes border(byte @Nullable [] before, byte[] place) {
    return Borders.between(
        before == null ? Bytes.EMPTY : VersionKey.key(before), VersionKey.key(place));
  }
}
