package io.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.StoreStats;
import java.util.List;
import org.junit.jupiter.api.Test;

class SickStoresTest {
  private static final StoreStats HEALTHY = StoreStats.getDefaultInstance();

  private static SickStores of(StoreStats... stores) {
    return new SickStores(List.of(stores));
  }

  private static StoreStats limited(int thousandths) {
    return StoreStats.newBuilder().setProcessorLimit(thousandths).build();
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
