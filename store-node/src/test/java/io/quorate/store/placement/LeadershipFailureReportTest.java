package io.quorate.store.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.SickStores;
import io.quorate.proto.LeadershipFailures;
import io.quorate.proto.StoreStats;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeadershipFailureReportTest {
  private long failures;
  private long second;
  private final LeadershipFailureReport report =
      new LeadershipFailureReport(() -> failures, () -> TimeUnit.SECONDS.toNanos(second));

  private StoreStats heartbeat(long at, int newFailures) {
    second = at;
    failures += newFailures;
    StoreStats.Builder stats = StoreStats.newBuilder();
    report.accept(stats);
    return stats.build();
  }

  private static double share(StoreStats store) {
    return new SickStores(
            List.of(store, StoreStats.getDefaultInstance(), StoreStats.getDefaultInstance()))
        .leaderShare(store);
  }

  @Test
  void aStoreThatKeepsFreezingReceivesNoLeaderUntilThatEnds() {
    assertThat(share(heartbeat(0, 0))).isOne();
    for (int at = 3; at <= 93; at++) {
      assertThat(share(heartbeat(at, at % 10 == 3 ? 1 : 0))).as("second %d", at).isZero();
    }
    assertThat(share(heartbeat(133, 0))).isOne();
  }

  @Test
  void theLeadershipsThatOnePauseCostsCountOnce() {
    heartbeat(0, 1);
    assertThat(heartbeat(1, 40).getLeadershipFailures().getCount()).isOne();
  }

  @Test
  void thePauseDoublesUpToFiveMinutesAndIsForgottenAfterARecovery() {
    List<Long> pauses = new ArrayList<>();
    for (long at = 0; pauses.size() < 7; at += pauses.get(pauses.size() - 1) + 5) {
      pauses.add(heartbeat(at, 1).getLeadershipFailures().getPauseMs() / 1_000);
    }
    assertThat(pauses).containsExactly(10L, 20L, 40L, 80L, 160L, 300L, 300L);
    assertThat(heartbeat(second + 340, 1).getLeadershipFailures())
        .isEqualTo(
            LeadershipFailures.newBuilder().setCount(1).setPauseMs(10_000).build());
  }
}
