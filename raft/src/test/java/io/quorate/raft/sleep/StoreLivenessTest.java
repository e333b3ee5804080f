package io.quorate.raft.sleep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

class StoreLivenessTest {
  private static final long STORE = 2;

  private final StoreLiveness liveness = new StoreLiveness(1_000);

  @Test
  void aGapOrANewStreamBeginsAnotherEpoch() {
    liveness.onHeartbeat(STORE, 0);
    long first = liveness.epoch(STORE, 0);
    liveness.onHeartbeat(STORE, 999);
    assertThat(liveness.epoch(STORE, 1_998)).isEqualTo(first);
    assertThat(liveness.epoch(STORE, 1_999)).isEqualTo(StoreLiveness.DOWN);
    liveness.onHeartbeat(STORE, 2_000);
    long second = liveness.epoch(STORE, 2_000);
    liveness.onStreamOpened(STORE);
    liveness.onHeartbeat(STORE, 2_001);
    assertThat(List.of(StoreLiveness.DOWN, first, second, liveness.epoch(STORE, 2_001)))
        .doesNotHaveDuplicates();
  }

  @Test
  void aRefusedConnectionCountsOnlyWithoutHeartbeats() {
    liveness.onHeartbeat(STORE, 0);
    liveness.onRefused(STORE, 1);
    assertThat(liveness.isRefusing(STORE)).isFalse();
    liveness.onStreamEnded(STORE);
    liveness.onRefused(STORE, 2);
    assertThat(liveness.isRefusing(STORE)).isTrue();
  }

  @Test
  void theLateEndOfAStreamKeepsARefusal() {
    liveness.onRefused(STORE, 0);
    liveness.onStreamEnded(STORE);
    assertThat(liveness.isRefusing(STORE)).isTrue();
  }

  @Test
  void aStoreOfAnOlderBuildReturnsWithoutHeartbeats() {
    for (LongConsumer connect :
        List.<LongConsumer>of(liveness::onReached, liveness::onStreamOpened)) {
      liveness.onRefused(STORE, 0);
      connect.accept(STORE);
      assertThat(liveness.isRefusing(STORE)).isFalse();
      assertThat(liveness.isDisconnected(STORE)).isFalse();
    }
  }
}
