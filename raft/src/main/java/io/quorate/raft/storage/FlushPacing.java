package io.quorate.raft.storage;

/**
 * Decides how many bytes a flush or compaction passes to the disk at a time. It waits for each such
 * step, and a write of the Raft log waits behind at most two of them.
 *
 * <p>With large steps, a flush takes most of a saturated disk. All clients then wait for this
 * store, and the disks of other stores are idle. With small steps the log goes first, and the flush
 * uses the remaining time. But the disk's latency then limits the flush, so steps are small only
 * while that does no harm. Immutable.
 *
 * @param smallBytes size of a small step
 * @param allowedChecks number of the latest checks in a row that have allowed small steps, up to
 *     {@link #CHECKS}
 */
record FlushPacing(long smallBytes, int allowedChecks) {
  static final long LARGE_BYTES = 1 << 20;

  /** Checks before steps become small. Limits the changes, each of which writes a file. */
  static final int CHECKS = 5;

  private static final long MIN_BYTES = 128 << 10;

  /** Limits how much longer the flush of a memtable takes on a disk with a high latency. */
  private static final int STEPS_PER_MEMTABLE = 128;

  /** What a disk with a latency of 15 ms achieves. Flushes must write as much as the log. */
  private static final int STEPS_PER_SECOND = 64;

  /** Returns the initial state, which has large steps. */
  static FlushPacing of(long memtableBytes) {
    long bytes = memtableBytes / STEPS_PER_MEMTABLE;
    return new FlushPacing(Math.max(MIN_BYTES, Math.min(LARGE_BYTES, bytes)), 0);
  }

  /**
   * Returns the state after a check.
   *
   * @param behind whether so many flushes or compactions wait that writes could be stalled soon
   */
  FlushPacing next(boolean saturated, boolean behind, double logBytesPerSecond) {
    boolean small = saturated && !behind && logBytesPerSecond <= smallBytes * STEPS_PER_SECOND;
    return new FlushPacing(smallBytes, small ? Math.min(CHECKS, allowedChecks + 1) : 0);
  }

  long stepBytes() {
    return allowedChecks == CHECKS ? smallBytes : LARGE_BYTES;
  }
}
