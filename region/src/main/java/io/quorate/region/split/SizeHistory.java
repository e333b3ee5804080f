package io.quorate.region.split;

import io.quorate.region.storage.KeySizeHistogram;

/**
 * Decides when the live data of a region are measured anew, since that scans all versions. The
 * stored size includes old versions, so alone it says little about the live data. Not thread-safe.
 *
 * @deprecated has no use in Quorate: the counters of a region give its live data
 */
@Deprecated
public final class SizeHistory {
  /** The live data are measured again when they may have grown by this part of the limit. */
  private static final int GROWTH_PARTS = 16;

  private boolean measured;
  private long storedBytes;
  private long keys;
  private long liveBytes;

  /**
   * Whether to measure.
   *
   * @param storedNow bytes of all versions, about
   * @param keysNow live keys, about
   */
  public boolean isDue(long storedNow, long keysNow, SplitLimits limits) {
    if (storedNow < limits.bytes() && keysNow < limits.keys()) {
      return false;
    }
    if (!measured) {
      return true;
    }
    // Many new keys count at the size of the old ones. Larger values show in the stored size, which
    // must grow by half, so that
    // measuring costs little beside writing.
    long keyBytes = keys == 0 ? 0 : liveBytes / keys;
    long newKeys = keysNow - keys;
    return newKeys * GROWTH_PARTS >= limits.keys()
        || newKeys * keyBytes * GROWTH_PARTS >= limits.bytes()
        || storedNow - storedBytes >= Math.max(limits.bytes() / GROWTH_PARTS, storedBytes / 2);
  }

  /** Takes in the result of a measurement. */
  public void measured(KeySizeHistogram size, long storedNow) {
    measured = true;
    storedBytes = storedNow;
    keys = size.keys();
    liveBytes = size.bytes();
  }
}
