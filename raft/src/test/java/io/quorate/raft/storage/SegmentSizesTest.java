package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.segment.SegmentedLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  @Test
  void saturatedDiskKeepsMoreOfThemWithinTheSameShare() {
    RaftDatabaseConfig config = RaftDatabaseConfig.defaults();

    assertThat(SegmentStore.keptIfSaturated(config, 100L << 30)).isEqualTo(12);
    assertThat(SegmentStore.keptIfSaturated(config, 3L << 30)).isEqualTo(6);
    assertThat(SegmentStore.keptIfSaturated(config, 1L << 30)).isLessThan(SegmentStore.SEGMENTS);
  }

  @Test
  void saturatedDiskPostponesTheRelease(@TempDir Path directory) {
    try (RaftDatabase database = LogFixture.openUnsynced(directory)) {
      database.useSegments();
      SegmentedLog segments = Objects.requireNonNull(database.segments()).log();
      SharedLogStorage log = LogFixture.log(database, 7);
      byte[] value = new byte[1 << 20];
      for (long index = 1; segments.newestSegment() <= SegmentStore.SEGMENTS; index++) {
        database.operations().onSynced(Duration.ofMinutes(1).toNanos());
        log.appendEntries(List.of(LogFixture.data(index, 1, value)));
      }

      assertThat(segments.isFull()).isFalse();
      assertThat(segments.oldestSegment()).isEqualTo(1);
      segments.setKeptSegments(0);
      assertThat(segments.isFull()).isTrue();
    }
  }
}
