package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyOptions;

/** The sizes of compactions, for a family that is tuned like that of a store's values. */
class DatabaseOptionsTest {
  private static final long MIB = 1 << 20;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  @TempDir
  private Path directory;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private ColumnFamilyOptions valuesOn(long diskBytes) {
    NativeLibrary.load(directory);
    Map<String, ColumnFamilyOptions> families = new DatabaseOptions(
            RaftDatabaseConfig.defaults(), diskBytes, opened)
        .families(List.of(new FamilySpec(
            "values",
            options -> options
                .setLevel0FileNumCompactionTrigger(8)
                .setMaxBytesForLevelBase(8 * options.writeBufferSize())
                .setBlobFileSize(32 * MIB))));
    return Objects.requireNonNull(families.get("values"));
  }

  @ParameterizedTest
  @ValueSource(longs = {128, 320, 1024, 2048, 5120})
  void eachCompactionFitsIntoTheReserveOfASmallDisk(long mebibytes) {
    long reserve = SpaceLimits.defaultReserve(mebibytes * MIB);
    ColumnFamilyOptions values = valuesOn(mebibytes * MIB);
    long openFiles = values.targetFileSizeBase() * 11 / 10 + values.blobFileSize();

    assertThat(values.level0FileNumCompactionTrigger() * values.writeBufferSize()
            + values.maxBytesForLevelBase()
            + openFiles)
        .as("the flushed files with the first level")
        .isLessThan(reserve);
    assertThat(values.maxCompactionBytes() + openFiles).as("the deeper levels").isLessThan(reserve);
  }

  @Test
  void aLargeDiskKeepsTheSizesOfTheFamily() {
    ColumnFamilyOptions values = valuesOn(100_000 * MIB);

    assertThat(values.level0FileNumCompactionTrigger()).isEqualTo(8);
    assertThat(values.maxBytesForLevelBase()).isEqualTo(8 * values.writeBufferSize());
    assertThat(values.targetFileSizeBase()).isEqualTo(16 * MIB);
    assertThat(values.blobFileSize()).isEqualTo(32 * MIB);
  }
}
