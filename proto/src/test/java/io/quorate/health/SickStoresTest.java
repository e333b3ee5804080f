package io.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.LeadershipFailures;
import io.quorate.proto.StoreStats;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SickStoresTest {
  private static final StoreStats HEALTHY = StoreStats.getDefaultInstance();

  private static SickStores of(StoreStats... stores) {
    return new SickStores(List.of(stores));
  }

  private static StoreStats limited(int thousandths) {
    return StoreStats.newBuilder().setProcessorLimit(thousandths).build();
  }

  private static StoreStats failed(int count, long sinceMillis) {
    return StoreStats.newBuilder()
        .setLeadershipFailures(LeadershipFailures.newBuilder()
            .setCount(count)
            .setSinceLastMs(sinceMillis)
            .setPauseMs(20_000))
        .build();
  }

  @Test
  void onlyALowLimitThatMostOthersLackStarvesAStore() {
    assertThat(of(limited(50), HEALTHY, limited(200)).symptom(limited(50)))
        .get()
        .asString()
        .contains("its CPU limit is 5 %");
    assertThat(of(limited(100), limited(100), limited(100)).count()).isZero();
    assertThat(of(limited(100), limited(100), HEALTHY).count()).isZero();
    assertThat(of(limited(1_000), limited(8_000), HEALTHY).count()).isZero();
    assertThat(of(limited(50)).count()).isZero();
  }

  @Test
  void aStoreReceivesLeadersGraduallyAfterItsPause() {
    assertThat(Stream.of(0, 20_000, 30_000, 40_000)
            .map(since -> failed(1, since))
            .map(store -> of(store, HEALTHY, HEALTHY).leaderShare(store)))
        .containsExactly(0.0, 0.0, 0.5, 1.0);
  }

  @Test
  void aStoreIsNamedFromItsSecondFailureUntilItsPauseEnds() {
    assertThat(Stream.of(failed(1, 0), failed(2, 0), failed(2, 21_000))
            .map(store -> of(store, HEALTHY, HEALTHY).count()))
        .containsExactly(0L, 1L, 0L);
  }

  @Test
  void aFailureOfMostStoresAtOncePausesNone() {
    assertThat(of(failed(2, 100), failed(2, 900), HEALTHY).leaderShare(failed(2, 100)))
        .isOne();
    assertThat(of(failed(2, 100), failed(2, 9_000), HEALTHY).leaderShare(failed(2, 100)))
        .isZero();
  }

  @Test
  void aDiskIsSlowOnlyComparedWithTheOthers() {
    StoreStats waiting = StoreStats.newBuilder().setDiskWait(901).build();
    assertThat(of(waiting, HEALTHY, HEALTHY).symptom(waiting))
        .get()
        .asString()
        .contains("its disk 90 %");
    assertThat(of(waiting, HEALTHY, HEALTHY).leaderShare(waiting)).isZero();
    assertThat(of(waiting, waiting, HEALTHY).count()).isZero();
  }
}
