package io.quorate.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.placement.Located;
import io.quorate.proto.LocatedRegion;
import io.quorate.proto.MemberDisk;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.Peer;
import io.quorate.proto.RegionAvailability;
import io.quorate.proto.RegionDescriptor;
import io.quorate.proto.StoreDescriptor;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterHealthTest {
  private static final MembersResponse READY =
      MembersResponse.newBuilder().setBootstrapped(true).build();
  private static final StoreStats SPACIOUS = StoreStats.newBuilder()
      .setReserveBytes(1 << 20)
      .setAvailableBytes(10 << 20)
      .build();

  private static StoreStatus store(long id, StoreState state, StoreStats stats) {
    return StoreStatus.newBuilder()
        .setStore(StoreDescriptor.newBuilder().setStoreId(id).setState(state))
        .setStats(stats)
        .setSilenceMs(12_000)
        .build();
  }

  private static Located region(long id, RegionAvailability availability, Long... down) {
    return Located.of(LocatedRegion.newBuilder()
        .setRegion(RegionDescriptor.newBuilder().setRegionId(id))
        .setLeader(Peer.newBuilder().setStoreId(1).setReplicaId(1))
        .setAvailability(availability)
        .addAllDownReplicas(List.of(down))
        .build());
  }

  @Test
  void healthyClusterHasNoProblems() {
    ClusterHealth health = ClusterHealth.of(
        READY,
        List.of(store(1, StoreState.UP, SPACIOUS), store(2, StoreState.RETIRED, SPACIOUS)),
        List.of(region(7, RegionAvailability.AVAILABLE)));
    assertThat(health.state()).isEqualTo("ok");
    assertThat(health.summary()).isEqualTo("1 store up, 1 region with a leader.");
    assertThat(health.problems()).isEmpty();
  }

  @Test
  void lostDataIsListedFirstAndEachProblemHasACommand() {
    ClusterHealth health = ClusterHealth.of(
        READY,
        List.of(
            store(1, StoreState.MAINTENANCE, SPACIOUS),
            store(2, StoreState.DISCONNECTED, SPACIOUS),
            store(3, StoreState.UP, SPACIOUS)),
        List.of(
            region(7, RegionAvailability.AVAILABLE, 5L), region(8, RegionAvailability.LEADERLESS)));
    assertThat(health.state()).isEqualTo("critical");
    assertThat(health.summary()).isEqualTo("2 of 3 stores up, 1 of 2 regions with a leader.");
    assertThat(health.problems())
        .extracting(Problem::command)
        .containsExactly(
            "quorate region why 8",
            "quorate region why 7",
            "quorate store why 2",
            "quorate store maintenance 1 --off");
  }

  @Test
  void spaceIsReportedBeforeItIsUsedUp() {
    StoreStats low = SPACIOUS.toBuilder().setAvailableBytes(3 << 19).build();
    StoreStats full = low.toBuilder().setOutOfSpace(true).build();
    assertThat(ClusterHealth.of(READY, List.of(store(1, StoreState.UP, low)), List.of())
            .state())
        .isEqualTo("warning");
    assertThat(ClusterHealth.of(READY, List.of(store(1, StoreState.UP, full)), List.of())
            .state())
        .isEqualTo("critical");
  }

  @Test
  void stalledDisksAreReported() {
    StoreStats stalled = SPACIOUS.toBuilder().setDiskStalled(true).build();
    MemberDisk pd = MemberDisk.newBuilder().setMemberId(2).setStalled(true).build();

    ClusterHealth health =
        ClusterHealth.of(READY, List.of(pd), List.of(store(1, StoreState.UP, stalled)), List.of());

    assertThat(health.problems())
        .extracting(Problem::message)
        .satisfiesExactly(
            message -> assertThat(message).startsWith("store 1 has a stalled disk"),
            message -> assertThat(message).startsWith("placement driver 2 has a stalled disk"));
  }

  @Test
  void startingClusterReportsMissingParts() {
    ClusterHealth health = ClusterHealth.of(
        MembersResponse.newBuilder().setBootstrapStores(3).setJoinedStores(1).build(),
        List.of(),
        List.of());
    assertThat(health.summary()).isEqualTo("The cluster is starting.");
    assertThat(health.problems().get(0).message()).startsWith("1 of 3 stores have joined");
  }
}
