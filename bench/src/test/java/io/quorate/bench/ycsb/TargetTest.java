package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import org.junit.jupiter.api.Test;

class TargetTest {
  @Test
  void aLostStoreIsNotCountedAlthoughItsStateIsStillUp() {
    StoreStatus.Builder store = StoreStatus.newBuilder();
    store.getStoreBuilder().setState(StoreState.UP);
    assertThat(Target.isRunning(store.setSilenceMs(2000).build())).isTrue();
    assertThat(Target.isRunning(store.setUnresponsive(true).build())).isFalse();
    assertThat(Target.isRunning(store.setSilenceMs(300).build()))
        .as("while it connects to a new leader of PD")
        .isTrue();
  }
}
