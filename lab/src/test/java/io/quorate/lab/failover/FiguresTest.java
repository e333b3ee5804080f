package io.quorate.lab.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FiguresTest {
  private static final long MILLI = 1_000_000;

  private static Figures.Request put(int region, long began, long ended, boolean succeeded) {
    return new Figures.Request(
        /* put= */ true, region, began * MILLI, ended * MILLI, succeeded, began);
  }

  private static Figures of(Figures.Request... requests) {
    return Figures.of(
        List.of(requests), 0, 10_000 * MILLI, revision -> (revision + 300) * MILLI, Double.NaN);
  }

  @Test
  void aPauseEndsWithTheFirstLaterSuccessInTheSameRegion() {
    Figures figures =
        of(put(0, 100, 7_100, false), put(1, 200, 210, true), put(0, 1_500, 1_600, true));
    assertThat(figures.pause()).isEqualTo(1_500);
    assertThat(figures.failed()).isOne();
    assertThat(figures.eventDelay()).isEqualTo(290);
  }

  @Test
  void latenciesAreThoseOfTheSecondHalfWithItsFailures() {
    Figures figures = of(
        put(0, 100, 4_000, true),
        put(0, 6_000, 6_002, true),
        put(0, 7_000, 7_004, true),
        put(0, 8_000, 9_000, false),
        put(0, 11_000, 19_000, true));
    assertThat(figures.puts()).isEqualTo(new Figures.Latency(4, 1_000));
  }
}
