package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Checks the reserve of a disk, and when it counts as full. */
class SpaceLimitsTest {
  private static final long MB = 1 << 20;
  private static final long GB = 1 << 30;

  @Test
  void theReserveFitsSmallAndLargeDisks() {
    assertThat(SpaceLimits.defaultReserve(100 * MB)).isEqualTo(20 * MB);
    assertThat(SpaceLimits.defaultReserve(4000 * GB)).isEqualTo(GB);
    assertThat(SpaceLimits.of(20 * MB, true).ballast()).isEqualTo(5 * MB);
    assertThat(SpaceLimits.of(GB, true).ballast()).isEqualTo(64 * MB);
    assertThat(SpaceLimits.of(GB, false).ballast()).isZero();
  }

  @Test
  void aFullDiskNeedsMoreThanTheReserveToRecover() {
    SpaceLimits limits = SpaceLimits.of(100, true);
    boolean full = false;
    long[] available = {500, 100, 99, 100, 124, 125, 100, 0, 125};
    boolean[] expected = {false, false, true, true, true, false, false, true, false};
    for (int i = 0; i < available.length; i++) {
      full = limits.isFull(full, available[i]);
      assertThat(full).as("reading %d", i).isEqualTo(expected[i]);
    }
  }

  @Test
  void spaceThatIsBeingFreedMayTakeHalfOfTheReserve() {
    SpaceLimits limits = SpaceLimits.of(100, true);
    assertThat(limits.isFull(false, 80, 20)).isFalse();
    assertThat(limits.isFull(false, 79, 20)).isTrue();
    assertThat(limits.isFull(false, 49, 500)).isTrue();
    assertThat(limits.isFull(true, 110, 500)).isTrue();
  }

  @Test
  void noReserveMeansNeverFull() {
    assertThat(SpaceLimits.of(0, true).isFull(false, 0)).isFalse();
  }

  @Test
  void ballastIsRestoredOnlyIfItDoesNotFillTheDisk() {
    SpaceLimits limits = SpaceLimits.of(100, true);
    assertThat(limits.needsBallast(24)).isTrue();
    assertThat(limits.needsBallast(25)).isFalse();
    assertThat(limits.canAddBallast(149, 25)).isFalse();
    assertThat(limits.canAddBallast(150, 25)).isTrue();
    assertThat(limits.canAddBallast(1_000, 0)).isFalse();
  }

  @Test
  void theWriteAheadLogIsSmallOnASmallDisk() {
    assertThat(SpaceLimits.logBytes(256 * MB, 160 * MB)).isEqualTo(10 * MB);
    assertThat(SpaceLimits.logBytes(256 * MB, 100 * GB)).isEqualTo(256 * MB);
    assertThat(SpaceLimits.logBytes(256 * MB, 0)).isEqualTo(MB);
  }

  @Test
  void threeMemtablesFitIntoHalfOfTheReserve() {
    for (long capacity = 128 * MB; capacity < 100 * GB; capacity *= 2) {
      assertThat(3 * SpaceLimits.memtableBytes(64 * MB, capacity))
          .isLessThanOrEqualTo(SpaceLimits.defaultReserve(capacity) / 2);
    }
    assertThat(SpaceLimits.memtableBytes(64 * MB, 2 * GB)).isEqualTo(64 * MB);
    assertThat(SpaceLimits.memtableBytes(MB, 0)).isEqualTo(MB);
  }

  @Test
  void aNegativeReserveIsRefused() {
    assertThatThrownBy(() -> SpaceConfig.defaults().withReserve(OptionalLong.of(-1)))
        .hasMessageContaining("--disk-reserve");
  }
}
