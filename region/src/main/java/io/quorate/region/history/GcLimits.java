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
 *     unless they are large
 */
public record GcLimits(
    int recordsPerSecond,
    int recordsPerStep,
    int floorsPerSecond,
    Duration tick,
    long compactAfter) {
  /** Size of removed versions that are worth a compaction however few they are. */
  private static final long COMPACT_AFTER_BYTES = 8L << 20;

  public GcLimits {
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
   * Returns whether a region's files should be compacted: when at least half of their versions or
   * bytes are removed. So the cost of compactions is proportional to the writes, however long the
   * history is. The files are at most twice as large as their content.
   */
  boolean isWorthRewriting(long removed, long removedBytes, long versionsLeft, long bytesLeft) {
    // Small tombstones can outnumber the large values that they have deleted.
    return (removed >= compactAfter || removedBytes >= COMPACT_AFTER_BYTES)
        && (removed >= versionsLeft || removedBytes >= bytesLeft);
  }

  /**
   * Returns the number of records to check in a tick. Garbage collection is faster than the writes,
   * so it catches up.
   */
  double recordsPerTick(long writtenSinceLastTick) {
    return recordsPerSecond * (tick.toNanos() / 1e9) + 2.0 * writtenSinceLastTick;
  }

  public static GcLimits defaults() {
    return new GcLimits(100_000, 4_096, 200, Duration.ofMillis(50), 50_000);
  }
}
