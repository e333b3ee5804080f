package io.quorate.region.storage;

import io.quorate.model.Borders;
import io.quorate.model.Bytes;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.VersionLengths;
import org.jspecify.annotations.Nullable;

/** Measures a range by the lengths of its versions. Blocks on disk I/O. */
final class SizeScan implements VersionLengths.Visitor {

  private final KeySizeHistogram.Builder marks;
  private final Runnable afterVersion;
  private long remaining;
  private byte @Nullable [] last;
  private Bytes key = Bytes.EMPTY;

  private SizeScan(KeySizeHistogram.Builder marks, long maxVersions, Runnable afterVersion) {
    this.marks = marks;
    this.remaining = maxVersions;
    this.afterVersion = afterVersion;
  }

  /** Counts all versions, and closes them. */
  static RegionCounters count(VersionLengths versions, Runnable afterVersion) {
    return RegionCounters.of(
        measure(versions, new KeySizeHistogram.Builder(), Long.MAX_VALUE, afterVersion));
  }

  /**
   * Passes the versions to the builder, and closes them.
   *
   * @param maxVersions number of versions after which the scan stops; the result then covers only
   *     these
   */
  static KeySizeHistogram measure(
      VersionLengths versions,
      KeySizeHistogram.Builder marks,
      long maxVersions,
      Runnable afterVersion) {
    try (versions) {
      return marks.build(versions.scan(new SizeScan(marks, maxVersions, afterVersion)));
    }
  }

  @Override
  public boolean visit(byte[] place, int valueBytes) {
    if (remaining-- <= 0) {
      return false;
    }
    if (last == null || !VersionKey.sameKey(last, place)) {
      Bytes before = key;
      Bytes next = VersionKey.key(place);
      marks.key(() -> Borders.between(before, next), !VersionKey.isTombstone(place));
      key = next;
    }
    marks.version(RegionCounters.size(key.length(), valueBytes));
    last = place;
    afterVersion.run();
    return true;
  }
}
