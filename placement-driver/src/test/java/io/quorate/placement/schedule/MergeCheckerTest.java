package io.quorate.placement.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.Peer;
import io.quorate.model.Wire;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.placement.registry.RegionLoad;
import io.quorate.proto.RegionHeartbeat;
import io.quorate.proto.StoreStats;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MergeCheckerTest {
  private static final ScheduleConfig DEFAULTS = ScheduleConfig.defaults();
  private static final StoreStats STORE = StoreStats.newBuilder()
      .setSplitBytes(96 << 20)
      .setSplitKeys(960_000)
      .setFullyReplicatedSplitBytes(1 << 30)
      .setFullyReplicatedSplitKeys(10_240_000)
      .setSplitRequestRate(20_000)
      .setSplitByteRate(30 << 20)
      .build();

  private final SimPlacementCluster cluster = new SimPlacementCluster();

  private SchedulingDecision reportRegion1(boolean uncounted) {
    RegionInfo before = cluster.region(1);
    RegionHeartbeat heartbeat = RegionHeartbeat.newBuilder()
        .setRegion(Wire.region(before.descriptor()))
        .setLeader(Wire.peer(before.leader().orElseThrow()))
        .setTerm(before.term())
        .setUncounted(uncounted)
        .build();
    cluster.put(RegionInfo.of(heartbeat, before, cluster.nowNanos()));
    return new MergeChecker().judge(cluster.view(), ScheduleConfig.defaults(), cluster.region(1));
  }

  private static List<Peer> peers(long region) {
    return List.of(
        Peer.voter(1, 10 * region + 1),
        Peer.voter(2, 10 * region + 2),
        Peer.voter(3, 10 * region + 3));
  }

  @Test
  void aRegionThatIsNotCountedDoesNotPassForAnEmptyOne() {
    for (long store = 1; store <= 3; store++) {
      cluster.store(store, Map.of());
    }
    cluster.region(1, Bytes.EMPTY, Bytes.utf8("m"), 1 << 20, peers(1), true);
    cluster.region(2, Bytes.utf8("m"), Bytes.EMPTY, 1 << 20, peers(2), true);

    assertThat(reportRegion1(/* uncounted= */ true).why()).isEqualTo("region 1 is not counted yet");
    assertThat(cluster.region(1).approximateKeys()).isEqualTo(1 << 10);
    assertThat(cluster.region(1).toWire().getUncounted()).isTrue();

    assertThat(reportRegion1(/* uncounted= */ false).isPlanned()).isTrue();
    assertThat(cluster.region(1).approximateKeys()).isZero();
    assertThat(cluster.region(1).toWire().getUncounted()).isFalse();
  }

  @Test
  void regionsAreNotMergedIntoOneThatAStoreWouldSplit() {
    twoRegions(20 << 20);

    assertThat(merges(96 << 20, 960_000)).isTrue();
    assertThat(merges(0, 0)).as("stores of an earlier release").isTrue();
    assertThat(merges(32 << 20, 960_000)).isFalse();
    assertThat(merges(96 << 20, 30_000)).isFalse();
  }

  @Test
  void largeRegionsMergeWhileEveryStoreHoldsEveryRegion() {
    twoRegions(300 << 20);
    StoreStats earlierRelease = StoreStats.getDefaultInstance();
    ScheduleConfig userLimit = DEFAULTS.with(Setting.MAX_MERGE_REGION_SIZE, "500MiB");

    assertThat(merges(DEFAULTS, STORE)).isTrue();
    assertThat(merges(DEFAULTS, STORE, earlierRelease)).isFalse();
    assertThat(merges(userLimit, STORE)).isFalse();
    assertThat(merges(DEFAULTS.with(Setting.MAX_MERGE_REGION_SIZE, "54MiB"), STORE))
        .as("a given value that equals the default")
        .isFalse();
    assertThat(merges(DEFAULTS.with(Setting.MAX_REPLICAS, "3"), STORE)).isTrue();
    cluster.store(4, Map.of());
    assertThat(merges(DEFAULTS, STORE)).isFalse();
  }

  @Test
  void halvesOfALargeRegionDoNotMergeAgain() {
    twoRegions(400 << 20);
    assertThat(merges(DEFAULTS, STORE)).isFalse();
  }

  @Test
  void regionsNearTheLimitMergeOnlyWithoutAMove() {
    twoRegions(26 << 20);
    cluster.store(4, Map.of());
    assertThat(merges(DEFAULTS, STORE)).as("on the same stores").isTrue();

    List<Peer> elsewhere = List.of(Peer.voter(1, 21), Peer.voter(2, 22), Peer.voter(4, 24));
    cluster.region(2, Bytes.utf8("m"), Bytes.EMPTY, 26 << 20, elsewhere, true);
    assertThat(merges(DEFAULTS, STORE)).as("near the limit").isFalse();
    cluster.region(2, Bytes.utf8("m"), Bytes.EMPTY, 20 << 20, elsewhere, true);
    assertThat(merges(DEFAULTS, STORE)).as("well below it").isTrue();
  }

  @Test
  void hotRegionsMergeOnlyIfOneLeaderCanServeBoth() {
    twoRegions(20 << 20);
    cluster.load(1, any -> new RegionLoad(1e6, 0, RegionLoad.RECENT, 1_000, 0));
    assertThat(merges(DEFAULTS, STORE)).as("unknown use of the processors").isFalse();

    useProcessors(0.2);
    assertThat(merges(DEFAULTS, STORE)).isTrue();
    assertThat(merges(DEFAULTS, STORE.toBuilder().setSplitRequestRate(1_500).build()))
        .isFalse();
    assertThat(merges(DEFAULTS, STORE.toBuilder().setSplitByteRate(1_500_000).build()))
        .isFalse();
    useProcessors(0.3);
    assertThat(merges(DEFAULTS, STORE)).isFalse();
  }

  private void useProcessors(double share) {
    for (long store = 1; store <= 3; store++) {
      cluster.saturation(store, new Saturation(0, 0, 1, share));
    }
  }

  private void twoRegions(long bytes) {
    for (long store = 1; store <= 3; store++) {
      cluster.store(store, Map.of());
    }
    cluster.region(1, Bytes.EMPTY, Bytes.utf8("m"), bytes, peers(1), true);
    cluster.region(2, Bytes.utf8("m"), Bytes.EMPTY, bytes, peers(2), true);
  }

  private boolean merges(long splitBytes, long splitKeys) {
    return merges(
        DEFAULTS,
        StoreStats.newBuilder()
            .setSplitBytes(splitBytes)
            .setSplitKeys(splitKeys)
            .build());
  }

  private boolean merges(ScheduleConfig config, StoreStats... stores) {
    ClusterView view = cluster.view().withSplitThresholds(SplitThresholds.of(List.of(stores)));
    return !new MergeChecker().plan(view, config).isEmpty();
  }
}
