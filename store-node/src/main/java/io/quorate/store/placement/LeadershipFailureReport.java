package io.quorate.store.placement;

import io.quorate.health.LeaderPause;
import io.quorate.proto.StoreStats;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports for how long this store should receive no leaders, because it has lost some by elections
 * or has paused. The store keeps this state, since the same failure often replaces PD's leader.
 * Confined to the heartbeat thread.
 */
public final class LeadershipFailureReport implements Consumer<StoreStats.Builder> {
  /** The leaderships that one pause has cost end within this time, and count once. */
  private static final long SAME_FAILURE_NANOS = Duration.ofSeconds(2).toNanos();

  private final LongSupplier failures;
  private final LongSupplier clock;
  private long seen;
  private @Nullable LeaderPause pause;
  private long lastNanos;
  private int count;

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
    if (seen != before && (pause == null || now - lastNanos >= SAME_FAILURE_NANOS)) {
      count = pause == null || pause.isForgotten(now) ? 1 : count + 1;
      pause = pause == null ? LeaderPause.first(now) : pause.afterFailure(now);
      lastNanos = now;
    }
    if (pause != null) {
      stats
          .getLeadershipFailuresBuilder()
          .setCount(count)
          .setSinceLastMs(TimeUnit.NANOSECONDS.toMillis(now - lastNanos))
          .setPauseMs(TimeUnit.NANOSECONDS.toMillis(pause.nanos()));
    }
  }
}
