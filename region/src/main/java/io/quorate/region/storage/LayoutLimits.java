package io.quorate.region.storage;

import io.quorate.api.Internal;
import io.quorate.region.mvcc.Version;
import io.quorate.region.storage.format.Head;

/**
 * Decides where a store keeps values, and which replica looks them up. The stores of a cluster may
 * differ in it.
 *
 * @param inPlaceBytes maximum length of a newest value that is stored in its head
 * @param blobBytes length from which a value is stored in a blob file
 * @param hintedPuts number of puts from which a log entry has hints. Reading them takes another
 *     thread, which would delay a single put
 * @hidden
 */
@Internal
public record LayoutLimits(int inPlaceBytes, int blobBytes, int hintedPuts) {
  public static final LayoutLimits DEFAULT = new LayoutLimits(Head.MAX_IN_PLACE_BYTES, 8 << 10, 2);

  public LayoutLimits {
    if (inPlaceBytes < 0 || inPlaceBytes > Head.MAX_IN_PLACE_BYTES || blobBytes <= inPlaceBytes) {
      throw new IllegalArgumentException(
          "inPlaceBytes must be from 0 to " + Head.MAX_IN_PLACE_BYTES + ", and below blobBytes");
    }
  }

  /**
   * Tombstones are always in {@code data}, where garbage collection finds them above the versions
   * that they hide.
   */
  boolean fitsInPlace(Version version) {
    return version.isLive() && version.value().length() <= inPlaceBytes;
  }
}
