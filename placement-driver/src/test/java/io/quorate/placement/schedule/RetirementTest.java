package io.quorate.placement.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.Peer;
import io.quorate.model.StoreDescriptor.State;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RetirementTest {
  private final SimPlacementCluster cluster = new SimPlacementCluster();

  private boolean isDue(State state, long storeOfTheRegion, boolean dead) {
    cluster.store(1, Map.of());
    cluster.store(2, Map.of());
    cluster.change(1, state, State.DISCONNECTED);
    cluster.region(1, Bytes.EMPTY, Bytes.EMPTY, 0, List.of(Peer.voter(storeOfTheRegion, 1)), true);
    ClusterView view = cluster.view();
    return Retirement.isDue(view.store(0), view, dead);
  }

  @Test
  void deadStoreRetiresAsSoonAsItIsDrained() {
    assertThat(isDue(State.DRAINING, 2, /* dead= */ true)).isTrue();
    assertThat(isDue(State.DRAINING, 1, /* dead= */ true)).isFalse();
    assertThat(isDue(State.UP, 2, /* dead= */ true)).isFalse();
  }

  @Test
  void newLeaderWaitsForTheFirstHeartbeat() {
    assertThat(isDue(State.DRAINING, 2, /* dead= */ false)).isFalse();
  }
}
