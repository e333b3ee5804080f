package io.quorate.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QueueLimitTest {
  private static final long SECOND = 1_000_000_000;
  private static final long TIMEOUT = 8 * SECOND;

  private final QueueLimit limit = new QueueLimit();

  private void lateAfterServing(int requests) {
    long before = limit.served();
    IntStream.range(0, requests).forEach(i -> limit.onServed());
    limit.onLate(before, TIMEOUT, 0);
  }

  @Test
  void aBurstHasNoLimit() {
    assertThat(limit.admits(1_000_000, 1, -SECOND)).isTrue();
  }

  @Test
  void theLimitFollowsTheSpeedOfTheQueue() {
    lateAfterServing(8_000);
    assertThat(limit.admits(999, TIMEOUT, 0)).isTrue();
    assertThat(limit.admits(1_000, TIMEOUT, 0)).isFalse();

    lateAfterServing(0);
    assertThat(limit.admits(QueueLimit.MIN_LENGTH - 1, TIMEOUT, 0)).isTrue();
    assertThat(limit.admits(QueueLimit.MIN_LENGTH, TIMEOUT, 0)).isFalse();
  }

  @Test
  void theLimitLastsWhileItRefusesRequests() {
    lateAfterServing(8_000);
    for (int second = 0; second <= 20; second++) {
      assertThat(limit.admits(1_000, TIMEOUT, second * SECOND)).isFalse();
    }
    assertThat(limit.admits(1_000, TIMEOUT, 22 * SECOND)).isTrue();
  }

  @Test
  void aShortTimeoutNeitherSetsNorChangesTheLimitOfLongOnes() {
    limit.onLate(0, SECOND, 0);
    assertThat(limit.admits(1_000, TIMEOUT, 0)).isTrue();

    lateAfterServing(8_000);
    limit.onLate(limit.served(), SECOND, 0);
    assertThat(limit.admits(999, TIMEOUT, 0)).isTrue();
    assertThat(limit.admits(1_000, TIMEOUT, 0)).isFalse();
  }
}
