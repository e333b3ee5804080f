package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.memory.MemoryBudget;
import io.quorate.raft.GroupId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.WriteBatch;

/**
 * Deletes files of a database. It must refuse to open, also if a power failure has reset the files
 * that are never synced.
 */
@Timeout(120)
class LostFilesTest {
  private static final int ENTRY_BYTES = 40_000;

  @TempDir
  Path directory;

  private Path image;
  private int entries;

  @BeforeEach
  void name() {
    image = directory.resolve("image");
  }

  /**
   * Writes until a segment with this number is in use, and copies the files as a power failure
   * leaves them.
   */
  private void writeUpToSegment(int number) throws Exception {
    writeUpToSegment(number, /* released= */ 0);
  }

  /** @param released a segment that the cleaner must have released before the copy */
  private void writeUpToSegment(int number, int released) throws Exception {
    try (RaftDatabase database = LogFixture.openWithSmallSegments(directory.resolve("live"))) {
      database.useSegments();
      SharedLogStorage log = LogFixture.log(database, 1);
      while (entries == 0 || !Files.exists(segment(database.directory(), number))) {
        log.appendEntry(LogFixture.data(++entries, 1, new byte[ENTRY_BYTES]));
      }
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> !Files.exists(segment(database.directory(), released)));
      LogFixture.copy(database, image);
    }
    Files.write(image.resolve(SyncedSequenceFile.FILE), new byte[0]);
    Files.write(image.resolve("raft-log").resolve(SyncedSequenceFile.FILE), new byte[0]);
  }

  private static Path segment(Path database, int number) {
    return database
        .resolve("raft-log")
        .resolve(String.format(Locale.ROOT, "%010d.segment", number));
  }

  private List<Path> segments() throws IOException {
    return LogFixture.files(image.resolve("raft-log"), ".segment");
  }

  private void assertOpensWhole() {
    try (RaftDatabase database = LogFixture.openWithSmallSegments(image)) {
      SharedLogStorage log = LogFixture.log(database, 1);
      assertThat(log.getLastLogIndex()).isEqualTo(entries);
      assertThat(log.getEntry(1)).isNotNull();
    }
  }

  /** The refusal must be repeatable, and must leave the other files as they are. */
  private void assertRefusedWithout(Path lost) throws IOException {
    Path away = Files.move(lost, directory.resolve("away"));
    for (int start = 0; start < 2; start++) {
      assertThatThrownBy(() -> LogFixture.openWithSmallSegments(image).close(), "without %s", lost)
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining(image.toString())
          .hasMessageContaining("move the directory aside");
    }
    Files.move(away, lost);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 7})
  void eachSegmentAndTheirDirectoryAreRequired(int newest) throws Exception {
    writeUpToSegment(newest);

    for (Path segment : segments()) {
      assertRefusedWithout(segment);
    }
    assertRefusedWithout(image.resolve("raft-log"));
    assertOpensWhole();
  }

  /** As two runs of rsync without --delete leave it. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void releasedSegmentsOfAnEarlierCopyAreIgnored(int released) throws Exception {
    writeUpToSegment(1);
    Path earlier = Files.move(image, directory.resolve("earlier"));
    writeUpToSegment(released + SegmentStore.SEGMENTS, released);
    try (Stream<Path> files = Files.walk(earlier)) {
      for (Path file : files.toList()) {
        Path target = image.resolve(earlier.relativize(file));
        if (!Files.exists(target)) {
          Files.copy(file, target);
        }
      }
    }
    image = Files.move(image, directory.resolve("db"));

    try (DatabaseReader reader = DatabaseReader.open(directory)) {
      assertThat(reader.logLoss()).isEmpty();
    }
    assertOpensWhole();
  }

  @Test
  void filesOfRocksDbAreRequired() throws Exception {
    writeUpToSegment(2);

    assertRefusedWithout(image.resolve("CURRENT"));
    assertRefusedWithout(
        image.resolve(Files.readString(image.resolve("CURRENT")).strip()));
    assertRefusedWithout(LogFixture.files(image, ".log").get(0));
    assertOpensWhole();
  }

  /** With a limit for open files, RocksDB reads only some table files at its start. */
  @Test
  void eachTableFileIsRequired() throws Exception {
    List<FamilySpec> families =
        List.of(new FamilySpec("data", o -> o.setDisableAutoCompactions(true)));
    RaftDatabaseConfig config = RaftDatabaseConfig.within(MemoryBudget.ofStore(1L << 30), 1, 64);
    try (RaftDatabase database = RaftDatabase.open(image, families, config)) {
      for (byte key = 0; key < 24; key++) {
        database.db().put(database.family("data"), new byte[] {key}, new byte[1]);
        database.flush();
      }
    }
    List<Path> tables = LogFixture.files(image, ".sst");
    assertThat(tables).hasSize(24);

    for (Path table : List.of(tables.get(0), tables.get(23))) {
      Path away = Files.move(table, directory.resolve("away"));
      assertThatThrownBy(() -> RaftDatabase.open(image, families, config).close())
          .hasMessageContaining(table.getFileName().toString())
          .hasMessageContaining("move the directory aside");
      Files.move(away, table);
    }
    RaftDatabase.open(image, families, config).close();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 7})
  void directoryWithoutAnInventoryOpensUnlessItsOldestSegmentIsLost(int newest) throws Exception {
    // Without an inventory, a segment that waits for the cleaner cannot be told from a released
    // one.
    writeUpToSegment(newest, Math.max(0, newest - SegmentStore.SEGMENTS));
    Files.deleteIfExists(image.resolve("raft-log.inventory"));

    assertRefusedWithout(segments().get(0));
    assertRefusedWithout(image.resolve("raft-log"));
    assertOpensWhole();
  }

  /** An older version reuses segments and leaves the inventory as it is. */
  @Test
  void directoryOpensAfterAVersionThatKeepsNoInventory() throws Exception {
    writeUpToSegment(3);
    Path inventory = image.resolve("raft-log.inventory");
    byte[] outdated = Files.readAllBytes(inventory);
    try (RaftDatabase database = LogFixture.openWithSmallSegments(image)) {
      SharedLogStorage log = LogFixture.log(database, 1);
      while (Files.exists(segment(image, 2))) {
        log.appendEntry(LogFixture.data(++entries, 1, new byte[ENTRY_BYTES]));
      }
    }
    Files.write(inventory, outdated);

    assertOpensWhole();
  }

  @Test
  void corruptEntriesOfADeletedLogDoNotStopTheNextStart() throws Exception {
    try (RaftDatabase database = LogFixture.openWithSmallSegments(image)) {
      database.useSegments();
      SharedLogStorage kept = LogFixture.log(database, 1);
      SharedLogStorage replaced = LogFixture.log(database, 2);
      while (!Files.exists(segment(image, 3))) {
        entries++;
        replaced.appendEntry(LogFixture.data(entries, 1, new byte[ENTRY_BYTES]));
        kept.appendEntry(LogFixture.data(entries, 1));
      }
      // Only the first of these is ever read.
      for (Path segment : segments()) {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
          file.seek(ENTRY_BYTES / 2);
          file.write(1);
        }
      }
      replaced.shutdown();
      SharedLogStorage uncached = LogFixture.log(database, 2);
      assertThatThrownBy(() -> uncached.getEntry(1)).hasMessageContaining("log entry 1");
      uncached.shutdown();
      try (WriteBatch batch = new WriteBatch()) {
        new GroupSeeds(database).delete(batch, new GroupId(2));
        database.write(batch);
      }
    }

    assertOpensWhole();
    assertOpensWhole();
  }
}
