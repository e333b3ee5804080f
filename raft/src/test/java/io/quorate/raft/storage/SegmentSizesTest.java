package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.segment.SegmentedLog;
import org.junit.jupiter.api.Test;

class SegmentSizesTest {
  private static SegmentedLog.Config sizes(long writeBufferMib, long diskGib) {
    return SegmentStore.sizes(
        RaftDatabaseConfig.defaults().withWriteBufferBytes(writeBufferMib << 20, 1 << 20),
        diskGib << 30);
  }

  @Test
  void theSegmentsGrowWithTheWriteBuffers() {
    assertThat(sizes(39, 100)).isEqualTo(new SegmentedLog.Config(32 << 20, 4, true));
    assertThat(sizes(256, 100)).isEqualTo(new SegmentedLog.Config(32 << 20, 8, true));
    assertThat(sizes(4096, 100)).isEqualTo(sizes(256, 100));
  }

  @Test
  void theyTakeAtMostASixteenthOfTheDisk() {
    assertThat(sizes(256, 1)).isEqualTo(new SegmentedLog.Config(16 << 20, 4, true));
    assertThat(sizes(256, 3)).isEqualTo(new SegmentedLog.Config(32 << 20, 6, true));
  }
}
