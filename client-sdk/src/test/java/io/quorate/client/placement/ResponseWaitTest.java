package io.quorate.client.placement;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ResponseWaitTest {
  private final ResponseWait wait = new ResponseWait(8);

  /** Returns the number of ticks until the stream is closed. */
  private int ticksToEnd() {
    int ticks = 1;
    while (!wait.isOverAtTick()) {
      ticks++;
      assertThat(ticks).isLessThan(1_000);
    }
    return ticks;
  }

  @Test
  void waitsForNothingWhileNothingWasSent() {
    for (int tick = 0; tick < 100; tick++) {
      assertThat(wait.isOverAtTick()).isFalse();
    }
  }

  @Test
  void responseEndsTheWait() {
    for (int heartbeat = 0; heartbeat < 20; heartbeat++) {
      wait.sent();
      for (int tick = 0; tick < 7; tick++) {
        assertThat(wait.isOverAtTick()).isFalse();
      }
      wait.onResponse();
    }
  }

  @Test
  void laterHeartbeatsDoNotProlongTheWait() {
    wait.sent();
    for (int tick = 0; tick < 7; tick++) {
      assertThat(wait.isOverAtTick()).isFalse();
      wait.sent();
    }
    assertThat(wait.isOverAtTick()).isTrue();
  }

  @Test
  void waitsLongerAfterEachStreamWithoutAResponse() {
    int[] expected = {8, 16, 32, 32};
    for (int ticks : expected) {
      wait.opened();
      wait.sent();
      assertThat(ticksToEnd()).isEqualTo(ticks);
    }
    wait.onResponse();
    wait.sent();
    assertThat(ticksToEnd()).isEqualTo(8);
  }
}
