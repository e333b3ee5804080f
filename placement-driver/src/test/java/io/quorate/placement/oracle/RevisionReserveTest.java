package io.quorate.placement.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RevisionReserveTest {
  private static final long MIN = 200_000;

  @Test
  void theReserveLastsSecondsAtAnyRateAndShrinksAgain() {
    RevisionReserve reserve = after(new RevisionReserve(MIN, 0, 0), 1_000_000, 10);
    assertThat(reserve.size()).isBetween(7_900_000L, 8_100_000L);
    assertThat(after(reserve, 1_000, 1).size()).isEqualTo(MIN);
    assertThat(after(reserve, 1_000_000_000, 10).size()).isEqualTo(RevisionReserve.MAX_SIZE);
  }

  @Test
  void oneBurstOnlyDoublesIt() {
    assertThat(new RevisionReserve(MIN, 0, 0).next(MIN, 100_000, 1).size()).isEqualTo(2 * MIN);
  }

  private static RevisionReserve after(RevisionReserve first, long perSecond, int extensions) {
    RevisionReserve reserve = first;
    for (int i = 0; i < extensions; i++) {
      long used = reserve.size() / 2;
      reserve = reserve.next(
          MIN, reserve.counter() + used, reserve.nanos() + used * 1_000_000_000L / perSecond);
    }
    return reserve;
  }
}
