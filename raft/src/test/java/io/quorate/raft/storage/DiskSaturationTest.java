package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiskSaturationTest {
  private static final long MILLI = 1_000_000;

  private final DiskSaturation disk = new DiskSaturation();
  private long now;

  private void write(int times, long millis) {
    for (int i = 0; i < times; i++) {
      now += millis * MILLI;
      disk.onSynced(millis * MILLI, now);
    }
  }

  @Test
  void fastDiskThatSyncsAllTheTimeIsNotSaturated() {
    write(100_000, 2);

    assertThat(disk.isSaturated(now)).isFalse();
  }

  @Test
  void singleDelayIsNoSaturation() {
    write(1, 900);

    assertThat(disk.isSaturated(now)).isFalse();
  }

  @Test
  void lastingDelaysAreASaturationThatEndsSoonAfterThem() {
    write(30, 100);
    assertThat(disk.isSaturated(now)).isTrue();

    write(10_000, 100);
    assertThat(disk.isSaturated(now + 9_000 * MILLI)).isTrue();
    assertThat(disk.isSaturated(now + 11_000 * MILLI)).isFalse();
  }
}
