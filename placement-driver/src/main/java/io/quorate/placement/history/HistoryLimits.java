package io.quorate.placement.history;

/**
 * Settings for the retention of history. Times are in milliseconds.
 *
 * @param retention how much history automatic compaction keeps
 * @param sampleMillis interval between two samples of age and revision
 * @param logMillis interval between two samples that are written to PD's log; a change of leader
 *     loses the samples since the last one
 * @param lookMillis interval between two checks for an automatic compaction
 * @param usersMayCompact whether every authenticated user may compact; otherwise only root may
 */
public record HistoryLimits(
    Retention retention,
    long sampleMillis,
    long logMillis,
    long lookMillis,
    boolean usersMayCompact) {
  public HistoryLimits {
    if (sampleMillis < 1 || logMillis < sampleMillis || lookMillis < 1) {
      throw new IllegalArgumentException("the sample interval must be at least one millisecond");
    }
  }

  /** Creates settings with which only root may compact. */
  public HistoryLimits(Retention retention, long sampleMillis, long logMillis, long checkMillis) {
    this(retention, sampleMillis, logMillis, checkMillis, false);
  }

  public HistoryLimits withUsersMayCompact(boolean allowed) {
    return new HistoryLimits(retention, sampleMillis, logMillis, lookMillis, allowed);
  }

  /**
   * Samples once a second. Writes to the log and checks the retention every twentieth of the
   * retention time, between one second and one minute.
   */
  public static HistoryLimits of(Retention retention) {
    long part = retention.mode() == Retention.Mode.PERIODIC ? retention.amount() / 20 : 10_000;
    long paced = Math.min(60_000, Math.max(1_000, part));
    return new HistoryLimits(retention, 1_000, paced, paced);
  }

  public static HistoryLimits defaults() {
    return of(Retention.DEFAULT);
  }
}
