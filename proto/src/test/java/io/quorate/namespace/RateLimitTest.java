package io.quorate.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RateLimitTest {
  private static final long SECOND = 1_000_000_000;
  private final RateLimit limit = new RateLimit();

  @Test
  void aClientThatWaitsGetsItsRateAfterOneBurst() {
    long now = 0;
    for (int i = 0; i <= 1100; i++) {
      now += limit.reserve(100, false, 10, Long.MAX_VALUE, now);
    }
    assertThat(now).isEqualTo(10 * SECOND);
  }

  @Test
  void smallRequestsPassLargeOnesAndRefusedOnesCostNothing() {
    assertThat(limit.reserve(100, true, 0, 0, 0)).isZero();
    limit.charge(true, 299L * RateLimit.TOKEN_BYTES, 0);
    assertThat(limit.reserve(100, true, 0, SECOND, 0)).isEqualTo(2 * SECOND);
    assertThat(limit.reserve(100, true, 0, SECOND, 0)).isEqualTo(2 * SECOND);
    assertThat(limit.reserve(100, false, 0, 0, 0)).isZero();
  }
}
