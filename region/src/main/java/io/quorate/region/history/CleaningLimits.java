package io.quorate.region.history;

import java.time.Duration;

/**
 * Limits for garbage collection on one store.
 *
 * @param recordsPerSecond number of checked index entries and versions per second, over all
 *     regions, in addition to twice the rate of writes
 * @param recordsPerStep number of records after which the next region continues
 * @param floorsPerSecond maximum number of proposed GC safe points per second, over all led regions
 * @param tick interval between two rounds of work
 * @param compactAfter minimum number of removed versions before a region's files are compacted,
 *     unless the files are large
 */
public record CleaningLimits(
    int recordsPerSecond,
    int recordsPerStep,
    int floorsPerSecond,
    Duration tick,
    long compactAfter) {
  /** Size of the files of a region from which few removed versions may be much data. */
  private static final long LARGE_FILE_BYTES = 16L << 20;

  public CleaningLimits {
    if (recordsPerSecond < 1
        || recordsPerStep < 1
        || floorsPerSecond < 1
        || tick.toMillis() < 1
        || tick.toMillis() > 1_000
        || compactAfter < 1) {
      throw new IllegalArgumentException(
          "GC limits must be positive, and the GC tick at most one second");
    }
  }

  /**
   * Returns whether a region's files should be compacted: when at least half of their versions are
   * removed. So the cost of compactions is proportional to the writes, however long the history is.
   * The files are at most twice as large as their content.
   *
   * @param removed removed versions that are still in the files; with many writes, RocksDB drops
   *     most of them itself
   * @param versions the versions that are left
   */
  boolean isWorthRewriting(long removed, long versions, long fileBytes) {
    return isMuch(removed, fileBytes) && removed >= versions;
  }

  /** Returns whether the removed versions may take enough space for a compaction. */
  boolean isMuch(long removed, long fileBytes) {
    return removed >= compactAfter || (removed > 0 && fileBytes >= LARGE_FILE_BYTES);
  }

  /**
   * Returns the number of records to check in a tick. Garbage collection is faster than the writes,
   * so it catches up.
   */
  double recordsPerTick(long writtenSinceLastTick) {
    return recordsPerSecond * (tick.toNanos() / 1e9) + 2.0 * writtenSinceLastTick;
  }

  public static CleaningLimits defaults() {
    return new CleaningLimits(100_000, 4_096, 200, Duration.ofMillis(50), 50_000);
  }
}
