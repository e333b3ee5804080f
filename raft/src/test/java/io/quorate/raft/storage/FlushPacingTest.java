package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class FlushPacingTest {
  private static final long MB = 1 << 20;

  /** The small step for the default write buffers. */
  private static final long SMALL = 192 << 10;

  @TempDir
  Path directory;

  private static FlushPacing saturated(long memtableBytes, int checks) {
    FlushPacing pacing = FlushPacing.of(memtableBytes);
    for (int i = 0; i < checks; i++) {
      pacing = pacing.next(/* saturated= */ true, /* behind= */ false, 4e6);
    }
    return pacing;
  }

  @Test
  void stepsBecomeSmallOnlyAfterALastingSaturation() {
    assertThat(saturated(16 * MB, 4).stepBytes()).isEqualTo(MB);
    assertThat(saturated(16 * MB, 5).stepBytes()).isEqualTo(128 << 10);
    assertThat(saturated(16 * MB, 500).stepBytes()).isEqualTo(128 << 10);
  }

  @Test
  void smallStepsGrowWithTheMemtableWithinLimits() {
    assertThat(saturated(MB, 5).stepBytes()).isEqualTo(128 << 10);
    assertThat(saturated(64 * MB, 5).stepBytes()).isEqualTo(512 << 10);
    assertThat(saturated(1024 * MB, 5).stepBytes()).isEqualTo(MB);
  }

  @Test
  void idleDiskOrBacklogOrFastLogRestoresTheInitialStateAtOnce() {
    FlushPacing small = saturated(16 * MB, 500);

    assertThat(FlushPacing.of(16 * MB))
        .isEqualTo(small.next(/* saturated= */ false, /* behind= */ false, 4e6))
        .isEqualTo(small.next(/* saturated= */ true, /* behind= */ true, 4e6))
        .isEqualTo(small.next(/* saturated= */ true, /* behind= */ false, 9e6));
  }

  @Test
  void databaseTakesSmallStepsOnASaturatedDiskUntilItsFlushesFallBehind() throws Exception {
    try (RaftDatabase database = LogFixture.openUnsynced(directory)) {
      for (int i = 0; i < FlushPacing.CHECKS; i++) {
        database.paceBackgroundWrites();
      }
      assertStep(MB);
      for (int i = 0; i < FlushPacing.CHECKS; i++) {
        checkSaturated(database);
      }
      assertStep(SMALL);

      database.db().pauseBackgroundWork();
      try {
        queueFlush(database);
        checkSaturated(database);
        assertStep(SMALL);
        queueFlush(database);
        checkSaturated(database);
        assertStep(MB);
      } finally {
        database.db().continueBackgroundWork();
      }
    }
  }

  private static void checkSaturated(RaftDatabase database) {
    database.operations().onSynced(Duration.ofMinutes(1).toNanos());
    database.paceBackgroundWrites();
  }

  private static void queueFlush(RaftDatabase database) throws RocksDBException {
    database.db().put(new byte[] {1}, new byte[] {1});
    database.families().flush(/* wait= */ false);
  }

  /** RocksDB records its options in numbered files. */
  private void assertStep(long bytes) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      Path newest = files
          .filter(file -> String.valueOf(file.getFileName()).matches("OPTIONS-\\d+"))
          .max(Comparator.naturalOrder())
          .orElseThrow();
      assertThat(Files.readAllLines(newest))
          .map(String::strip)
          .contains(
              "bytes_per_sync=" + bytes,
              "writable_file_max_buffer_size=" + bytes,
              "strict_bytes_per_sync=true");
    }
  }
}
