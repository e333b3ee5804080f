package io.quorate.raft.storage;

import io.quorate.api.Internal;

/**
 * Decides by the free disk space what a process may still write. Immutable.
 *
 * @param reserve users' writes are refused if less space is free
 * @param ballast size of the file that is deleted when the disk is nearly full
 * @hidden
 */
@Internal
public record SpaceLimits(long reserve, long ballast) {
  private static final long MB = 1 << 20;
  private static final long RESERVE_MAX = 1024 * MB;
  private static final long BALLAST_MAX = 64 * MB;

  /** Divisor for the default reserve: a fifth of the disk, up to the maximum. */
  private static final int RESERVE_SHARE = 5;

  /** Divisor for the write-ahead log on a small disk. */
  private static final int LOG_SHARE = 16;

  /** Divisor for a memtable on a small disk. Three may wait for a flush: half of the reserve. */
  private static final int MEMTABLE_SHARE = 32;

  private static final long MEMTABLE_MIN = 4 * MB;

  /** Divisor for a table file on a small disk. A compaction of one file rewrites about ten more. */
  private static final int TABLE_FILE_SHARE = 128;

  /**
   * Divisor for each of the two inputs of a compaction of flushed files: a third of the reserve.
   */
  private static final int FIRST_LEVEL_SHARE = 3 * RESERVE_SHARE;

  public SpaceLimits {
    if (reserve < 0 || ballast < 0 || ballast > reserve) {
      throw new IllegalArgumentException(
          "a reserve of " + reserve + " bytes cannot hold a ballast file of " + ballast);
    }
  }

  /** Returns the default reserve: a fifth of the disk, at most 1 GiB. */
  public static long defaultReserve(long capacity) {
    return Math.min(RESERVE_MAX, capacity / RESERVE_SHARE);
  }

  /** Returns limits with a ballast file of a quarter of the reserve, at most 64 MiB. */
  static SpaceLimits of(long reserve, boolean withBallast) {
    return new SpaceLimits(reserve, withBallast ? Math.min(BALLAST_MAX, reserve / 4) : 0);
  }

  /**
   * Returns the free space at which writes are accepted again. It is a quarter above the reserve,
   * so that the state does not change back and forth.
   */
  public long resumeAt() {
    return reserve + reserve / 4;
  }

  /**
   * Returns whether the disk counts as full.
   *
   * @param before result of the previous measurement
   */
  public boolean isFull(boolean before, long available) {
    return available < (before ? resumeAt() : reserve);
  }

  /**
   * Like {@link #isFull(boolean, long)}, while space is being freed. That space may take half of
   * the reserve before writes are refused, but does not end a refusal.
   */
  boolean isFull(boolean before, long available, long reclaimable) {
    return isFull(before, available)
        && (before || available < reserve - Math.min(reclaimable, reserve / 2));
  }

  /**
   * Returns the free space that counts while a compaction of this size may start. The compaction
   * may take half of the reserve. The other half is for the memtables and the logs.
   */
  long availableDuring(long compactionBytes, long available) {
    return reserve == 0 ? available : available - Math.max(0, compactionBytes - reserve / 2);
  }

  /** Returns whether the ballast file must be deleted to keep the process running. */
  boolean needsBallast(long available) {
    return available < ballast;
  }

  /**
   * Returns whether this many bytes can be added to the ballast file without coming close to the
   * reserve.
   */
  boolean canAddBallast(long available, long missing) {
    return missing > 0 && available - missing >= resumeAt();
  }

  /** Returns the maximum size of the write-ahead log on a disk of this size. */
  static long logBytes(long configured, long capacity) {
    return Math.max(MB, Math.min(configured, capacity / LOG_SHARE));
  }

  /**
   * Returns the size of a memtable on a disk of this size. A flush needs that much space, while the
   * Raft log still has the same data.
   */
  static long memtableBytes(long configured, long capacity) {
    return Math.min(configured, Math.max(MEMTABLE_MIN, capacity / MEMTABLE_SHARE));
  }

  /**
   * Returns the size of a table file on a disk of this size. A compaction deletes its inputs only
   * at its end, and RocksDB allocates each output file at its full size when it begins it.
   */
  static long tableFileBytes(long configured, long capacity) {
    return Math.min(configured, Math.max(MB, capacity / TABLE_FILE_SHARE));
  }

  /**
   * Returns the size of the first level on a disk of this size. One compaction rewrites that level
   * and all flushed files.
   */
  static long firstLevelBytes(long configured, long capacity) {
    return Math.min(configured, Math.max(2 * MEMTABLE_MIN, capacity / FIRST_LEVEL_SHARE));
  }

  /** Returns the most that a compaction below the first level may rewrite: half of the reserve. */
  static long compactionBytes(long configured, long capacity) {
    return Math.min(configured, Math.max(2 * MEMTABLE_MIN, defaultReserve(capacity) / 2));
  }

  /** Returns the number of flushed files that starts their compaction, on a disk of this size. */
  static int flushedFiles(int configured, long memtableBytes, long capacity) {
    long fitting = firstLevelBytes(Long.MAX_VALUE, capacity) / memtableBytes;
    return (int) Math.min(configured, Math.max(2, fitting));
  }
}
