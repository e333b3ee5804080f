package io.quorate.raft.sleep;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OwnPausesTest {
  private final OwnPauses pauses = new OwnPauses(100, 1_000);

  private void run(long from, long to) {
    for (long now = from; now <= to; now += 100) {
      pauses.onTick(now);
    }
  }

  @Test
  void aProcessThatHasPausedDoesNotBlameTheOthersForTheirSilence() {
    run(0, 2_000);
    assertThat(pauses.hasRunSteadily(2_000)).isTrue();
    assertThat(pauses.hasRunSteadily(5_000))
        .as("before the first tick after the pause")
        .isFalse();
    run(5_000, 5_400);
    assertThat(pauses.hasRunSteadily(5_400)).isFalse();
    run(5_500, 5_500);
    assertThat(pauses.hasRunSteadily(5_500)).isTrue();
  }

  @Test
  void onlyPausesOfAnElectionTimeoutAreCounted() {
    run(50_000, 51_000);
    run(52_000, 53_000);
    assertThat(pauses.longPauses()).isZero();
    run(54_100, 55_000);
    assertThat(pauses.longPauses()).isOne();
  }
}
