package io.quorate.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ByteRateTest {
  private static long millis(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  @Test
  void bytesBeyondAShortBurstWaitForTheirShareOfTheRate() {
    ByteRate rate = new ByteRate(1_000);

    assertThat(rate.take(50, 0)).isZero();
    assertThat(rate.take(1_000, 0)).isEqualTo(millis(1_000));
    assertThat(rate.take(1_000, millis(400))).isEqualTo(millis(1_600));
  }

  @Test
  void anIdlePeriodAllowsNoLongerBurst() {
    ByteRate rate = new ByteRate(1_000);
    rate.take(1, 0);

    assertThat(rate.take(1_000, millis(60_000))).isEqualTo(millis(950));
  }

  @Test
  void zeroIsNoLimit() {
    assertThat(new ByteRate(0).take(Long.MAX_VALUE, 0)).isZero();
  }
}
