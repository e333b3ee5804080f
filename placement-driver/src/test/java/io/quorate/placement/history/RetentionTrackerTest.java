package io.quorate.placement.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Runs one term of a leader for days, with a clock that the test moves and that overflows on the
 * way.
 */
class RetentionTrackerTest {
  private static final long STEP_SECONDS = 15;
  private static final long HOUR_SECONDS = 3600;

  private long nanos = Long.MAX_VALUE - Duration.ofDays(1).toNanos();
  private final RetentionTracker tracker =
      new RetentionTracker(HistoryLimits.defaults(), History.EMPTY, 1, nanos);
  private History history = History.EMPTY;
  private long compacted;

  /** One revision per second. */
  private long revision = 1;

  private void step() {
    nanos += Duration.ofSeconds(STEP_SECONDS).toNanos();
    revision += STEP_SECONDS;
    TimeMap.Sample now = tracker.now(revision, nanos, /* wallMillis= */ 0);
    tracker.sample(now);
    for (Optional<RetentionTracker.Due> due = tracker.due(history, now, compacted, nanos);
        due.isPresent();
        due = tracker.due(history, now, compacted, nanos)) {
      if (due.get() instanceof RetentionTracker.Compaction compaction) {
        compacted = compaction.to();
      } else if (due.get() instanceof RetentionTracker.Expired expired) {
        history = history.without(expired.name());
      }
    }
  }

  @Test
  void renewedBarrierLastsAndRetentionStaysAnHour() {
    GcBarrier barrier = new GcBarrier("backup", "test", 1, 60_000, 0, 0);
    history = history.with(barrier);
    while (revision < Duration.ofDays(30).toSeconds()) {
      step();
      assertThat(history.gcSafePoint(compacted)).isLessThanOrEqualTo(1);
      if (revision > 2 * HOUR_SECONDS) {
        assertThat(revision - compacted).isBetween(HOUR_SECONDS, HOUR_SECONDS + 600);
      }
      barrier = barrier.renewed();
      history = history.with(barrier);
    }
    for (int i = 0; i < 5; i++) {
      step();
    }
    assertThat(history.gcBarriers()).as("at the end of its time to live").isNotEmpty();
    step();
    assertThat(history.gcSafePoint(compacted)).isEqualTo(compacted);
  }
}
