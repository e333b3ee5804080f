package io.quorate.placement.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.Peer;
import io.quorate.model.Wire;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.proto.RegionHeartbeat;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Three stores have eight regions of 2 MiB, and a fourth one is empty. */
class NewStoresTest {
  private static final ScheduleConfig DEFAULTS = ScheduleConfig.defaults();

  private final SimPlacementCluster cluster = new SimPlacementCluster();

  NewStoresTest() {
    for (long store = 1; store <= 4; store++) {
      cluster.store(store, Map.of());
    }
    for (long id = 1; id <= 8; id++) {
      place(id, 1, 2, 3);
    }
  }

  private void place(long id, long... stores) {
    cluster.region(
        id,
        id == 1 ? Bytes.EMPTY : Bytes.utf8("k" + id),
        id == 8 ? Bytes.EMPTY : Bytes.utf8("k" + (id + 1)),
        2 << 20,
        Arrays.stream(stores)
            .mapToObj(store -> Peer.voter(store, 10 * id + store))
            .toList(),
        true);
  }

  /** Returns the moves that are planned when all stores have used up their limit of additions. */
  private List<Operator> moves(ScheduleConfig config) {
    ClusterView view = cluster.view();
    ClusterView exhausted = view.with(
        Arrays.stream(view.storesCopy())
            .map(store -> store.with(new StoreView.Quota(0, 10), store.tally()))
            .toArray(StoreView[]::new),
        view.busy());
    return new BalanceRegions().plan(new NewStores().lift(exhausted, config), config);
  }

  @Test
  void anEmptyStoreWaitsOnlyForALimitThatTheOperatorHasSet() {
    assertThat(moves(DEFAULTS)).hasSizeBetween(5, 6);
    assertThat(moves(DEFAULTS.with(Setting.STORE_LIMIT_ADD_PEER, "1"))).isEmpty();
    assertThat(moves(
            DEFAULTS.with(Setting.STORE_LIMIT_ADD_PEER, Setting.STORE_LIMIT_ADD_PEER.byDefault())))
        .isEmpty();
  }

  @Test
  void aNewStoreReceivesItsLastReplicaAlthoughTheDifferenceIsTolerated() {
    NewStores newStores = new NewStores();
    var _ = newStores.lift(cluster.view(), DEFAULTS);
    // The stores then have 6, 6, 7 and 5 replicas.
    place(1, 2, 3, 4);
    place(2, 2, 3, 4);
    place(3, 1, 3, 4);
    place(4, 1, 3, 4);
    place(5, 1, 2, 4);

    assertThat(new BalanceRegions().plan(cluster.view(), DEFAULTS)).isEmpty();
    assertThat(new BalanceRegions().plan(newStores.lift(cluster.view(), DEFAULTS), DEFAULTS))
        .singleElement()
        .asString()
        .contains("add learner on s4", "remove s3");
  }

  @Test
  void aRegionThatIsNotCountedKeepsItsSizeAndIsNotMovedAsASmallOne() {
    RegionInfo before = cluster.region(1);
    cluster.put(RegionInfo.of(
        RegionHeartbeat.newBuilder()
            .setRegion(Wire.region(before.descriptor()))
            .setLeader(Wire.peer(before.leader().orElseThrow()))
            .setTerm(before.term())
            .setUncounted(true)
            .build(),
        before,
        cluster.nowNanos()));

    assertThat(cluster.region(1).approximateBytes()).isEqualTo(2 << 20);
    assertThat(new BalanceRegions()
            .judge(cluster.view(), DEFAULTS, cluster.region(1))
            .why())
        .contains("not counted yet");
  }
}
