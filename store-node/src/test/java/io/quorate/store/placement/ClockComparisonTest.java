package io.quorate.store.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClockComparisonTest {
  private static final long NOW = 1_800_000_000_000L;

  private final ClockComparison clock = new ClockComparison(Optional.empty(), () -> NOW);

  @Test
  void aDifferenceIsReportedOnceAndWhenItIsOver() {
    clock.onHeartbeat(NOW - 4_000);
    clock.onHeartbeat(0);
    assertThat(clock.reported()).isZero();
    clock.onHeartbeat(NOW + 600_000);
    clock.onHeartbeat(NOW + 601_000);
    assertThat(clock.reported()).isEqualTo(Duration.ofMinutes(-10));
    clock.onHeartbeat(NOW + 700_000);
    assertThat(clock.reported()).isEqualTo(Duration.ofSeconds(-700));
    clock.onHeartbeat(NOW + 1_000);
    assertThat(clock.reported()).isZero();
  }
}
