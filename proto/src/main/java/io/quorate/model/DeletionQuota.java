package io.quorate.model;

import io.quorate.api.Internal;

/**
 * The disk space that deletions may take before garbage collection returns it. Pure.
 *
 * @hidden
 */
@Internal
public final class DeletionQuota {
  /** More than the deletion of a whole region takes. */
  public static final long AMPLE = 2L << 30;

  private DeletionQuota() {}

  /**
   * Returns the room of a store, at most {@link #AMPLE}. Half of the reserve is kept for the log,
   * garbage collection and file compaction.
   */
  public static long of(long availableBytes, long reserveBytes) {
    return reserveBytes == 0
        ? AMPLE
        : Math.max(0, Math.min(AMPLE, availableBytes - reserveBytes / 2));
  }
}
