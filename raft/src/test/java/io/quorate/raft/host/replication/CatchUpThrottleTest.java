package io.quorate.raft.host.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients propose an entry every 10 ms unless they are delayed. The time is simulated. */
class CatchUpThrottleTest {
  private static final int ENTRY_BYTES = 10_000;
  private static final int STEPS_PER_SECOND = 100;
  private static final long STEP_NANOS = 10_000_000;

  private final CatchUpThrottle throttle = new CatchUpThrottle();
  private long now = -5_000_000_000L;

  /** Entries that the learner lacks. */
  private int backlog;

  /**
   * Returns the entries that were proposed.
   *
   * @param learnerRate entries per second
   */
  private int run(int seconds, int learnerRate) {
    int proposed = 0;
    for (int step = 0; step < seconds * STEPS_PER_SECOND; step++) {
      now += STEP_NANOS;
      if (!throttle.delays(now)) {
        throttle.onProposed(ENTRY_BYTES, now);
        throttle.onApplied(ENTRY_BYTES, now);
        proposed++;
        backlog++;
      }
      int sent =
          (step + 1) * learnerRate / STEPS_PER_SECOND - step * learnerRate / STEPS_PER_SECOND;
      for (; sent > 0 && backlog > 0; sent--) {
        if (--backlog > 10) {
          throttle.onBacklogSent(ENTRY_BYTES, now);
        } else {
          throttle.onCaughtUp();
        }
      }
    }
    return proposed;
  }

  private void downloadSnapshot() {
    assertThat(run(30, 0)).isEqualTo(3_000);
  }

  @Test
  void learnerThatIsNoFasterThanTheWritesCatchesUp() {
    downloadSnapshot();

    assertThat(run(55, 100)).isBetween(2_750, 2_900);
    run(10, 100);

    assertThat(backlog).isLessThanOrEqualTo(11);
    assertThat(run(10, 100)).isEqualTo(1_000);
  }

  @Test
  void fastLearnerDelaysNothing() {
    downloadSnapshot();

    assertThat(run(30, 250)).isEqualTo(3_000);
    assertThat(backlog).isZero();
  }

  @Test
  void clientsKeepAQuarterOfTheirRateBesideASickLearner() {
    downloadSnapshot();

    assertThat(run(100, 1)).isBetween(2_400, 2_700);
  }

  @Test
  void newLeaderKeepsAQuarterOfTheRateThatItHasAppliedAsAFollower() {
    for (backlog = 0; backlog < 3_000; backlog++) {
      now += STEP_NANOS;
      throttle.onApplied(ENTRY_BYTES, now);
    }
    throttle.onBacklogSent(ENTRY_BYTES, now);

    assertThat(run(100, 1)).isBetween(2_400, 2_700);
  }

  @Test
  void groupWithoutAFormerRateKeepsAMinimum() {
    backlog = 3_000;
    throttle.onBacklogSent(ENTRY_BYTES, now);

    assertThat(run(100, 1)).isBetween(700, 800);
  }

  @Test
  void silentLearnerIsNotWaitedFor() {
    downloadSnapshot();
    run(5, 100);

    assertThat(run(6, 0)).isLessThan(400);
    assertThat(run(10, 0)).isEqualTo(1_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, ENTRY_BYTES})
  void largeEntriesDelayTheNextOneByAtMostTwoSeconds(int sentBytes) {
    throttle.onBacklogSent(sentBytes, now);
    now += STEPS_PER_SECOND * STEP_NANOS;
    for (int entry = 0; entry < 3; entry++) {
      throttle.onProposed(16 << 20, now);
    }

    assertThat(throttle.delays(now + 199 * STEP_NANOS)).isTrue();
    assertThat(throttle.delays(now + 201 * STEP_NANOS)).isFalse();
  }
}
