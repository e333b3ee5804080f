package io.quorate.store.placement;

import io.quorate.proto.StoreStats;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Reports how often this store has paused or lost elections in the last minutes. The store keeps
 * this state, since the same failure often replaces PD's leader. Confined to the heartbeat thread.
 */
public final class LeadershipFailureReport implements Consumer<StoreStats.Builder> {
  /** The leaderships that one pause has cost end within this time, and count once. */
  private static final long SAME_FAILURE_NANOS = Duration.ofSeconds(2).toNanos();

  /** A failure counts 1 at first, and about a third after this time. */
  private static final double FADING_NANOS = Duration.ofMinutes(5).toNanos();

  /** So a store is healthy again at most eleven minutes after its last failure. */
  private static final double SCORE_MAX = 8;

  private final LongSupplier failures;
  private final LongSupplier clock;
  private long seen;
  private long lastNanos;

  /** The faded number of failures at {@link #lastNanos}. */
  private double score;

  /**
   * @param failures grows with each lost leadership and each long pause
   * @param clock monotonic nanoseconds
   */
  public LeadershipFailureReport(LongSupplier failures, LongSupplier clock) {
    this.failures = failures;
    this.clock = clock;
  }

  @Override
  public void accept(StoreStats.Builder stats) {
    long now = clock.getAsLong();
    long before = seen;
    seen = failures.getAsLong();
    if (seen != before && (score == 0 || now - lastNanos >= SAME_FAILURE_NANOS)) {
      score = Math.min(SCORE_MAX, scoreAt(now) + 1);
      lastNanos = now;
    }
    stats.setRecentFailures((float) scoreAt(now));
  }

  private double scoreAt(long now) {
    return score == 0 ? 0 : score * Math.exp((double) (lastNanos - now) / FADING_NANOS);
  }
}
