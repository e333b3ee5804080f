package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Removes parts of the unsynced tail of the write-ahead log, as a power failure does, and keeps
 * later parts. The database must open with a prefix of its writes.
 */
@Timeout(60)
class WalHoleTest {
  private static final int BLOCK = 32 << 10;

  /** Size of each record in the log. A block holds whole records, so that a hole tears none. */
  private static final int RECORD = 4 << 10;

  /** Headers of the record and the batch, type, key with its length, length of the value. */
  private static final int OVERHEAD = 7 + 12 + 1 + 2 + 2;

  @TempDir
  Path directory;

  private Path image;
  private RaftDatabase database;
  private int written;

  @BeforeEach
  void open() {
    image = directory.resolve("image");
    database = LogFixture.open(directory.resolve("live"));
  }

  @AfterEach
  void close() {
    database.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 7, 8, 15})
  void replayEndsAtZerosThatReachTheEndOfABlock(int firstLost) throws Exception {
    write(24);
    LogFixture.copy(database, image);
    Path log = logs().get(0);
    assertThat(log).hasSize(24 * RECORD);

    int from = firstLost * RECORD;
    zero(log, from, BLOCK - from % BLOCK);

    assertOpensWith(firstLost);
  }

  @Test
  void replayEndsWhereAnOlderLogHasLostItsTail() throws Exception {
    writeTwoLogs();
    try (RandomAccessFile older = new RandomAccessFile(logs().get(0).toFile(), "rw")) {
      older.setLength(2 * RECORD);
    }

    assertOpensWith(2);
  }

  @Test
  void replayEndsWhereAnOlderLogEndsWithZeros() throws Exception {
    writeTwoLogs();
    zero(logs().get(0), 2 * RECORD, 2 * RECORD);

    assertOpensWith(2);
  }

  @Test
  void twoCompleteLogsAreReplayed() throws Exception {
    writeTwoLogs();

    assertOpensWith(8);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void lossOfEitherSyncedLogIsRefused(int lost) throws Exception {
    writeTwoLogs();
    try (SyncedSequenceFile syncMarker = SyncedSequenceFile.open(image, 0)) {
      syncMarker.synced(written);
    }
    Files.delete(logs().get(lost));

    assertThatThrownBy(() -> LogFixture.open(image).close()).isInstanceOf(DataLossException.class);
  }

  /**
   * Writes four records to each of two files. The flush that would make the first file obsolete
   * does not run.
   */
  private void writeTwoLogs() throws Exception {
    database.db().pauseBackgroundWork();
    try {
      write(4);
      MemtableFlush.begin(database);
      write(4);
      LogFixture.copy(database.directory(), image);
    } finally {
      database.db().continueBackgroundWork();
    }
    assertThat(logs()).hasSize(2);
  }

  private void write(int records) throws RocksDBException {
    for (int i = 0; i < records; i++) {
      try (WriteBatch batch = new WriteBatch()) {
        batch.put(new byte[] {(byte) written++}, new byte[RECORD - OVERHEAD]);
        database.write(batch);
      }
    }
    database.db().flushWal(false);
  }

  private List<Path> logs() throws IOException {
    return LogFixture.files(image, ".log");
  }

  private static void zero(Path log, int from, int length) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
      file.seek(from);
      file.write(new byte[length]);
    }
  }

  private void assertOpensWith(int records) {
    for (int start = 0; start < 2; start++) {
      try (RaftDatabase opened = LogFixture.open(image)) {
        assertThat(IntStream.range(0, written)
                .filter(key -> opened
                    .get(opened.family(RaftDatabase.DEFAULT), new byte[] {(byte) key})
                    .isPresent()))
            .containsExactlyElementsOf(IntStream.range(0, records).boxed().toList());
      }
    }
  }
}
