package io.quorate.placement.oracle;

/**
 * The number of revisions that PD persists ahead of their use. It follows the rate of writes, so
 * that a slow sync of PD's log does not stop them. A new leader skips the unused rest. Immutable.
 *
 * @param size revisions of the last extension
 * @param counter last assigned revision at that extension
 * @param nanos time of that extension on a monotonic clock
 */
record RevisionReserve(long size, long counter, long nanos) {
  /** An extension is due when half of the reserve is left, so a sync may take half of this time. */
  static final long SECONDS = 8;

  /** A burst must not raise the reserve at once to what it would use in seconds. */
  private static final long MAX_GROWTH = 2;

  static final long MAX_SIZE = 100_000_000;

  /** Returns the reserve of an extension that is proposed now. */
  RevisionReserve next(long minSize, long counterNow, long nowNanos) {
    double perSecond = (counterNow - counter) * 1e9 / Math.max(1, nowNanos - nanos);
    long wanted = Math.min((long) (perSecond * SECONDS), Math.min(MAX_SIZE, MAX_GROWTH * size));
    return new RevisionReserve(Math.max(minSize, wanted), counterNow, nowNanos);
  }
}
