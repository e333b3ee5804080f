package io.quorate.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RoundTripTimeTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void ignoresALateSampleAndFollowsALongerPathWithinTwoWindows() {
    RoundTripTime time = new RoundTripTime();
    assertThat(time.nanos()).isZero();
    time.add(50, 0);
    time.add(900, SECOND);
    assertThat(time.nanos()).isEqualTo(50);
    for (int second = 2; second <= 8; second++) {
      time.add(100, second * SECOND);
    }
    assertThat(time.nanos()).isEqualTo(100);
    time.add(20, 9 * SECOND);
    assertThat(time.nanos()).isEqualTo(20);
  }
}
