package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicaId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;

/**
 * Corrupts the files of a database. It must either open with every acknowledged entry and vote, or
 * reject the directory with a message that says what to do. It must always open if only the part
 * after the last sync is incomplete, as after a crash.
 */
@Timeout(300)
class WalCorruptionIT {
  private static final int PLACES = 60;
  private static final int GROUPS = 3;
  private static final int ENTRIES = 120;

  @TempDir
  Path directory;

  private final Random random = new Random(7);
  private Path image;

  /** What the write-ahead log contains after a further append. */
  private byte[] next = {};

  private interface Corruption {
    void to(RandomAccessFile file, long size) throws IOException;
  }

  /**
   * Creates a store with acknowledged entries as a killed process leaves it. Nothing follows the
   * last sync.
   */
  @BeforeEach
  void write() throws Exception {
    Path live = directory.resolve("live");
    image = directory.resolve("image");
    try (RaftDatabase database = LogFixture.open(live)) {
      for (int index = 1; index <= ENTRIES; index++) {
        for (long group = 1; group <= GROUPS; group++) {
          log(database, group).appendEntries(List.of(entry(index)));
        }
      }
      for (long group = 1; group <= GROUPS; group++) {
        new SharedMetaStorage(database, new GroupId(group), LogFixture.PEERS)
            .setTermAndVotedFor(9, LogFixture.PEERS.toPeer(new ReplicaId(2, 5)));
      }
      LogFixture.copy(live, image);
      LogFixture.log(database, 1)
          .appendEntries(List.of(LogFixture.data(ENTRIES + 1, 1, new byte[50_000])));
      byte[] longer = Files.readAllBytes(newest(live, ".log"));
      next = Arrays.copyOfRange(longer, (int) Files.size(newest(image, ".log")), longer.length);
    }
  }

  private SharedLogStorage log(RaftDatabase database, long group) {
    return LogFixture.log(database, group);
  }

  /** Returns an entry. Some entries span several blocks of the log (32 KiB). */
  private static LogEntry entry(long index) {
    byte[] bytes = new byte[index % 20 == 0 ? 50_000 : 300];
    new Random(index).nextBytes(bytes);
    return LogFixture.data(index, 1, bytes);
  }

  private static void assertWhole(RaftDatabase database) {
    for (long group = 1; group <= GROUPS; group++) {
      SharedLogStorage log = LogFixture.log(database, group);
      assertThat(log.getLastLogIndex()).isEqualTo(ENTRIES);
      for (int index = 1; index <= ENTRIES; index++) {
        assertThat(log.getEntry(index)).isEqualTo(entry(index));
      }
      SharedMetaStorage meta =
          new SharedMetaStorage(database, new GroupId(group), LogFixture.PEERS);
      meta.load();
      assertThat(meta.getTerm()).isEqualTo(9);
    }
  }

  private static Path newest(Path directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.toString().endsWith(suffix))
          .max(Path::compareTo)
          .orElseThrow();
    }
  }

  private Path corrupt(String suffix, Corruption corruption) throws IOException {
    Path copy = Files.createTempDirectory(directory, "damaged");
    LogFixture.copy(image, copy);
    try (RandomAccessFile file = new RandomAccessFile(newest(copy, suffix).toFile(), "rw")) {
      corruption.to(file, file.length());
    }
    return copy;
  }

  private static void assertRefused(Path copy) {
    assertThatThrownBy(() -> LogFixture.open(copy).close())
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(copy.toString())
        .hasMessageContaining("move the directory aside")
        .satisfies(
            refusal -> assertThat(String.valueOf(refusal.getMessage()).lines()).hasSize(1));
  }

  /** @return whether the database opened with all entries */
  private static boolean openedWhole(Path copy) {
    try (RaftDatabase database = LogFixture.open(copy)) {
      assertWhole(database);
      return true;
    } catch (IllegalStateException refusal) {
      assertRefused(copy);
      return false;
    }
  }

  private void everywhere(Corruption corruption) throws IOException {
    int refused = 0;
    for (int place = 0; place < PLACES; place++) {
      refused += openedWhole(corrupt(".log", corruption)) ? 0 : 1;
    }
    assertThat(refused).isPositive();
  }

  @Test
  void bitThatTurnedIsNoticed() throws Exception {
    everywhere((file, size) -> {
      long at = random.nextLong(size);
      file.seek(at);
      int old = file.read();
      file.seek(at);
      file.write(old ^ 1 << random.nextInt(8));
    });
  }

  @Test
  void missingPageIsDetected() throws Exception {
    everywhere((file, size) -> {
      long at = random.nextLong(size) / 4096 * 4096;
      file.seek(at);
      file.write(new byte[(int) Math.min(4096, size - at)]);
    });
  }

  @Test
  void cutIsNoticed() throws Exception {
    everywhere((file, size) -> file.setLength(random.nextLong(size)));
  }

  @Test
  void refusalIsRepeatedOnRetry() throws Exception {
    Path copy = corrupt(".log", (file, size) -> file.setLength(size / 2));
    assertRefused(copy);
    assertRefused(copy);
  }

  @Test
  void lossOfTheNewestLogFileIsNoticed() throws Exception {
    Path copy = corrupt(".log", (file, size) -> {});
    Files.delete(newest(copy, ".log"));
    assertRefused(copy);
  }

  @Test
  void tornWriteAfterACrashIsNotCorruption() throws Exception {
    List<Corruption> tails = new ArrayList<>();
    for (int length : new int[] {1, 7, 100, 5_000, 40_000}) {
      // Not random bytes: some make RocksDB's reader loop (facebook/rocksdb#13333).
      tails.add((file, size) -> append(file, size, Arrays.copyOf(next, length)));
      tails.add((file, size) -> append(file, size, new byte[length]));
    }
    for (Corruption tail : tails) {
      assertThat(openedWhole(corrupt(".log", tail))).isTrue();
    }
  }

  private static void append(RandomAccessFile file, long size, byte[] bytes) throws IOException {
    file.seek(size);
    file.write(bytes);
  }

  @Test
  void corruptSyncMarkerIsDetected() throws Exception {
    assertRefused(corrupt(SyncedSequenceFile.FILE, (file, size) -> {
      file.seek(3);
      file.write(0x5a);
    }));
  }

  @Test
  void corruptDataFileStopsTheStoreWithAMessage() throws Exception {
    Path copy = directory.resolve("copy");
    LogFixture.copy(image, copy);
    try (RaftDatabase database = LogFixture.open(copy);
        FlushOptions now = new FlushOptions()) {
      database.db().flush(now, database.logFamily());
    }
    Path data;
    try (Stream<Path> files = Files.list(copy)) {
      data = files
          .filter(file -> file.toString().endsWith(".sst"))
          .max((a, b) -> Long.compare(a.toFile().length(), b.toFile().length()))
          .orElseThrow();
    }
    try (RandomAccessFile file = new RandomAccessFile(data.toFile(), "rw")) {
      for (long at = 500; at < file.length() / 2; at += 1_000) {
        file.seek(at);
        file.write(random.nextInt(256));
      }
    }
    try (RaftDatabase database = LogFixture.open(copy)) {
      List<String> reported = new ArrayList<>();
      database.onFailure(reported::add);
      assertThatThrownBy(() -> {
            // A scan for the last index must also fail: it must not use only the readable part.
            SharedLogStorage log = LogFixture.log(database, 1);
            for (int index = 1; index <= ENTRIES; index++) {
              assertThat(log.getEntry(index)).isEqualTo(entry(index));
            }
          })
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("the store stops")
          .hasMessageContaining("checksum");
      assertThat(reported).hasSize(1);
    }
  }
}
