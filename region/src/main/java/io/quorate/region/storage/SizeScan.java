package io.quorate.region.storage;

import io.quorate.model.Borders;
import io.quorate.model.Bytes;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.VersionCursor;
import org.jspecify.annotations.Nullable;

/**
 * Measures a range by a scan of its versions without their values. Stateless. Blocks on disk I/O.
 */
final class SizeScan {

  private SizeScan() {}

  /**
   * Scans the versions of a new cursor, and closes it.
   *
   * @param maxVersions number of versions after which the scan stops; the result then covers only
   *     these
   */
  static KeySizeHistogram measure(VersionCursor versions, long maxVersions, Runnable afterVersion) {
    KeySizeHistogram.Builder marks = new KeySizeHistogram.Builder();
    boolean whole;
    try (versions) {
      byte @Nullable [] last = null;
      Bytes key = Bytes.EMPTY;
      long seen = 0;
      for (versions.start(); versions.isValid() && seen < maxVersions; versions.next()) {
        byte[] place = versions.place();

        if (last == null || !VersionKey.sameKey(last, place)) {
          Bytes before = key;
          Bytes next = VersionKey.key(place);
          marks.key(() -> Borders.between(before, next), !VersionKey.isTombstone(place));
          key = next;
        }
        marks.version(RegionCounters.size(key.length(), versions.valueBytes()));
        last = place;
        seen++;
        afterVersion.run();
      }
      whole = !versions.isValid();
    }
    return marks.build(whole);
  }
}
