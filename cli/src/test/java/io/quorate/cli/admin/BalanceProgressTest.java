package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.Replication;
import io.quorate.proto.SchedulerStatus;
import io.quorate.proto.SchedulersResponse;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class BalanceProgressTest {
  private static final SchedulersResponse IDLE =
      SchedulersResponse.newBuilder().setPlanning(true).build();

  /** Two replicas on store 1, and one on store 2. */
  private static final List<RegionDescriptor> REGIONS =
      List.of(region(1, 1), region(2, 1), region(3, 2));

  private static RegionDescriptor region(long id, long store) {
    return new RegionDescriptor(
        new RegionId(id), KeyRange.ALL, new RegionEpoch(1, 1), List.of(Peer.voter(store, id)));
  }

  private static StoreStatus store(long id, int replicas) {
    StoreStatus.Builder status = StoreStatus.newBuilder();
    status.getStoreBuilder().setStoreId(id);
    status.getStatsBuilder().setRegionCount(replicas);
    return status.build();
  }

  private static BalanceProgress progress(SchedulersResponse schedulers, StoreStatus... stores) {
    return BalanceProgress.of(
        ListStoresResponse.newBuilder()
            .addAllStores(List.of(stores))
            .setReplication(Replication.newBuilder().setMaxReplicas(1))
            .build(),
        schedulers,
        REGIONS);
  }

  @Test
  void isBalancedWhenPdIsIdleAndTheStoresReportTheirMembers() {
    assertThat(progress(IDLE, store(1, 2), store(2, 1)))
        .isEqualTo(new BalanceProgress("replicas  2  1  leaders  0  0  moving 0", true, true));
  }

  @Test
  void waitsForRemovedReplicas() {
    assertThat(progress(IDLE, store(1, 3), store(2, 1), store(3, 1)))
        .isEqualTo(new BalanceProgress(
            "replicas  3  1  1  leaders  0  0  0  moving 0  deleting 2", true, false));
  }

  @Test
  void waitsForLateHeartbeatsAlthoughTheirSumIsRight() {
    BalanceProgress progress = progress(IDLE, store(1, 3), store(2, 0));
    assertThat(progress.isBalanced()).isFalse();
    assertThat(progress.line()).endsWith("  deleting 1  not reported 1");
  }

  @Test
  void waitsWhilePdHasWorkOrCannotPlan() {
    for (SchedulersResponse.Builder busy : List.of(
        IDLE.toBuilder().addSchedulers(SchedulerStatus.newBuilder().setRunning(1)),
        IDLE.toBuilder().setMoreToDo(true),
        IDLE.toBuilder().setPlanning(false))) {
      BalanceProgress progress = progress(busy.build(), store(1, 2), store(2, 1));
      assertThat(progress.isIdle()).as("%s", busy).isFalse();
      assertThat(progress.isBalanced()).as("%s", busy).isFalse();
    }
  }

  @Test
  void waitsForASilentStoreUnlessItIsRetired() {
    StoreStatus.Builder silent = store(3, 0).toBuilder().clearStats();
    BalanceProgress progress = progress(IDLE, store(1, 2), store(2, 1), silent.build());
    assertThat(progress.isBalanced()).isFalse();
    assertThat(progress.line()).endsWith("  no heartbeat of store 3");

    silent.getStoreBuilder().setState(StoreState.RETIRED);
    assertThat(progress(IDLE, store(1, 2), store(2, 1), silent.build()).isBalanced())
        .isTrue();
  }

  @Test
  void waitsForTheSplitOfALargeRegion() {
    StoreStatus.Builder leader = store(1, 2).toBuilder();
    leader.getStatsBuilder().setSplitsDue(true);

    assertThat(progress(IDLE, leader.build(), store(2, 1)))
        .isEqualTo(new BalanceProgress(
            "replicas  2  1  leaders  0  0  moving 0  splitting", false, false));
  }
}
