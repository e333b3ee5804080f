package io.quorate.placement.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.placement.schedule.StoreView.Quota;
import io.quorate.proto.StoreStats;
import org.junit.jupiter.api.Test;

class StoreViewsTest {
  private static final Quota LIMITS = new Quota(2, 3, 0.5);

  private static Quota quota(StoreStats.Builder stats) {
    return StoreViews.quota(LIMITS, stats.build(), /* removing= */ false);
  }

  @Test
  void aStoreReceivesLeadersOnlyWhenItHasCaughtUp() {
    assertThat(quota(StoreStats.newBuilder().setStarting(true))).isEqualTo(new Quota(2, 3, 0));
    assertThat(quota(StoreStats.newBuilder())).isEqualTo(LIMITS);
  }

  @Test
  void aNewStoreReceivesItsReplicasWithoutALimit() {
    assertThat(quota(StoreStats.newBuilder().setFilling(true)))
        .isEqualTo(new Quota(Quota.FREE.add(), 3, 0.5));
  }
}
