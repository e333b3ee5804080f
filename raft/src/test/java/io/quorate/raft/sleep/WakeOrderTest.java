package io.quorate.raft.sleep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class WakeOrderTest {
  @Test
  void replicasWithoutALeaderWakeFirstAndOnlyInPortions() {
    List<WakeOrder.Due<Integer>> due = due(1000, WakeReason.REFRESH);
    due.addAll(due(100, WakeReason.LEADER_LOST));
    List<WakeOrder.Due<Integer>> selected = WakeOrder.select(due, 0);
    assertThat(selected).hasSize(WakeOrder.MAX_PER_CHECK);
    assertThat(selected.subList(0, 100)).allMatch(one -> one.reason() == WakeReason.LEADER_LOST);
  }

  @Test
  void firstElectionsInProgressHoldBackFurtherOnes() {
    List<WakeOrder.Due<Integer>> due = due(100, WakeReason.STARTED);
    due.addAll(due(1, WakeReason.STARTED_AS_CANDIDATE));
    due.addAll(due(1, WakeReason.REFRESH));
    assertThat(WakeOrder.select(due, WakeOrder.MAX_FIRST_ELECTIONS - 2))
        .extracting(WakeOrder.Due::reason)
        .containsExactly(WakeReason.STARTED_AS_CANDIDATE, WakeReason.STARTED, WakeReason.REFRESH);
  }

  private static List<WakeOrder.Due<Integer>> due(int count, WakeReason reason) {
    return new ArrayList<>(Collections.nCopies(count, new WakeOrder.Due<>(0, reason)));
  }
}
