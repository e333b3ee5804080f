package io.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.RegionError;
import org.junit.jupiter.api.Test;

class WatchErrorsTest {
  private static boolean isNoMemory(RegionError error, String message) {
    return WatchErrors.isNoMemory(error.toBuilder().setMessage(message).build());
  }

  @Test
  void theCodeDecides() {
    assertThat(isNoMemory(WatchErrors.noMemory("detail"), "other words")).isTrue();
    assertThat(isNoMemory(WatchErrors.preempted(), WatchErrors.NO_MEMORY)).isFalse();
  }
}
