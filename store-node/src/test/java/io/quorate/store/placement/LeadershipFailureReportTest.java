package io.quorate.store.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.SickStores;
import io.quorate.proto.StoreStats;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three stores report each second, and {@link SickStores} judges them. */
class LeadershipFailureReportTest {
  private final long[] failures = new long[3];
  private long second;
  private final List<LeadershipFailureReport> reports = IntStream.range(0, 3)
      .mapToObj(store -> new LeadershipFailureReport(
          () -> failures[store], () -> TimeUnit.SECONDS.toNanos(second)))
      .toList();

  private SickStores at(long time, int... failing) {
    second = time;
    IntStream.of(failing).forEach(store -> failures[store]++);
    return new SickStores(reports.stream()
        .map(report -> {
          StoreStats.Builder stats = StoreStats.newBuilder();
          report.accept(stats);
          return stats.build();
        })
        .toList());
  }

  private static double shareOfFirst(SickStores stores) {
    return stores.leaderShare(stores.running().getFirst());
  }

  @Test
  void afterOneFailureTheLeadersReturnWithinHalfAMinute() {
    assertThat(at(0, 0).count()).isZero();
    assertThat(shareOfFirst(at(1, 0))).as("the same failure").isZero();
    assertThat(shareOfFirst(at(10))).isZero();
    assertThat(shareOfFirst(at(20))).isBetween(0.4, 0.6);
    assertThat(shareOfFirst(at(31))).isOne();
  }

  @Test
  void aStoreThatFreezesOnceAMinuteStaysSickUntilThatEnds() {
    for (int time = 0; time <= 1_200; time++) {
      SickStores stores = time % 60 == 0 ? at(time, 0) : at(time);
      if (time >= 120) {
        assertThat(stores.count()).as("second %d", time).isOne();
        assertThat(shareOfFirst(stores)).isZero();
      }
    }
    assertThat(shareOfFirst(at(1_800))).isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 20, 60, 300})
  void equalPausesOfEachStoreMakeNoStoreSick(int every) {
    for (int time = 0; time <= 30 * every; time++) {
      SickStores stores = time % every == 0 ? at(time, time / every % 3) : at(time);
      assertThat(stores.count()).as("second %d", time).isZero();
      assertThat(stores.running().stream().filter(store -> stores.leaderShare(store) < 1))
          .hasSizeLessThan(2);
    }
  }
}
