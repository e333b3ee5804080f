package io.quorate.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TokenBucketTest {
  private static long millis(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  @Test
  void bytesBeyondAShortBurstWaitForTheirShareOfTheRate() {
    TokenBucket rate = TokenBucket.pacing(1_000);

    assertThat(rate.reserve(50, 0)).isZero();
    assertThat(rate.reserve(1_000, 0)).isEqualTo(millis(1_000));
    assertThat(rate.reserve(1_000, millis(400))).isEqualTo(millis(1_600));
  }

  @Test
  void anIdlePeriodAllowsNoLongerBurst() {
    TokenBucket rate = TokenBucket.pacing(1_000);
    rate.reserve(1, 0);

    assertThat(rate.reserve(1_000, millis(60_000))).isEqualTo(millis(950));
  }

  @Test
  void zeroIsNoLimit() {
    assertThat(TokenBucket.pacing(0).reserve(Long.MAX_VALUE, 0)).isZero();
  }

  @Test
  void aDebtIsPaidAtTheNewRate() {
    TokenBucket bucket = new TokenBucket(10, 10);
    bucket.take(40, 0);
    bucket.setRate(100, 5, millis(1_000));
    assertThat(bucket.delay(millis(1_000))).isEqualTo(millis(200));
    assertThat(bucket.available(millis(9_000))).isEqualTo(5);
  }

  @Test
  void addedTokensDoNotExceedTheBurst() {
    TokenBucket bucket = new TokenBucket(1, 10);
    bucket.take(3, 0);
    bucket.add(5);
    assertThat(bucket.available(0)).isEqualTo(10);
  }

  @Test
  void theTimeMayBeNegativeOverflowOrComeLate() {
    TokenBucket bucket = new TokenBucket(1_000, 1_000);
    long start = Long.MAX_VALUE - millis(100);
    bucket.take(1_000, start);
    assertThat(bucket.available(start + millis(500))).isEqualTo(500);
    assertThat(bucket.available(start)).isEqualTo(500);
    assertThat(bucket.available(start + millis(750))).isEqualTo(750);
  }
}
