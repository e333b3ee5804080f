package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiskStallTest {
  @Test
  void stallEndsOnlyWithAProbeThatBeganAfterIt() {
    DiskStall stall = DiskStall.NONE.next(/* overdue= */ true, 3, 2);
    assertThat(stall.isStalled()).isTrue();

    stall = stall.next(/* overdue= */ false, 3, 3);
    assertThat(stall.isStalled()).as("the late probe has finished").isTrue();
    assertThat(stall.next(/* overdue= */ false, 4, 4).isStalled()).isFalse();

    stall = stall.next(/* overdue= */ true, 4, 3).next(/* overdue= */ false, 4, 4);
    assertThat(stall.isStalled()).as("the next probe was late too").isTrue();
  }

  @Test
  void slowProbeAloneIsNoStall() {
    assertThat(DiskStall.NONE.next(/* overdue= */ false, 1, 0).isStalled()).isFalse();
  }

  @Test
  void longestOperationInProgressCountsAndAFlushHalf() {
    DiskOperations operations = new DiskOperations();
    DiskOperations.Operation flush = operations.beginFlush();
    assertThat(operations.advance(10)).isEqualTo(5);

    DiskOperations.Operation write = operations.begin();
    assertThat(operations.advance(20)).isEqualTo(20);

    write.close();
    assertThat(operations.advance(2)).isEqualTo(16);

    flush.close();
    assertThat(operations.advance(100)).isZero();
  }
}
