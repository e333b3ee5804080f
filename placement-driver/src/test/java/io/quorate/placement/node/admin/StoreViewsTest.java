package io.quorate.placement.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.ClusterInfo;
import io.quorate.placement.schedule.OperatorController;
import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.placement.schedule.StoreView;
import io.quorate.placement.schedule.StoreView.Quota;
import io.quorate.proto.ServerTable;
import io.quorate.proto.StoreStats;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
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

  @Test
  void aNewLeaderOfPdKnowsASickStoreFromItsReport() {
    StoreStats.Builder deposed = StoreStats.newBuilder();
    deposed.setRecentFailures(1);
    assertThat(firstOfThree(deposed).quota().leaderShare()).isZero();
    assertThat(firstOfThree(StoreStats.newBuilder().setProcessorLimit(50)).shedsLeaders())
        .isTrue();
    assertThat(firstOfThree(StoreStats.newBuilder()).quota().leaderShare()).isOne();
    assertThat(firstOfThree(StoreStats.newBuilder()).shedsLeaders()).isFalse();
  }

  private static StoreView firstOfThree(StoreStats.Builder first) {
    List<ClusterInfo.StoreInfo> stores = LongStream.rangeClosed(1, 3)
        .mapToObj(id -> new ClusterInfo.StoreInfo(
            new StoreDescriptor(
                new StoreId(id), id, "c:" + id, "p:" + id, Map.of(), StoreDescriptor.State.UP),
            StoreDescriptor.State.UP,
            Optional.of(id == 1 ? first.build() : StoreStats.getDefaultInstance())))
        .toList();
    return StoreViews.of(
            new ClusterInfo(stores, List.of(), Map.of(), 0, 0),
            ServerTable.getDefaultInstance(),
            new OperatorController(ScheduleConfig.defaults()))
        .get(0);
  }
}
