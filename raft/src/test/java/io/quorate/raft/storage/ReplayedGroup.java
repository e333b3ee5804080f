package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.GroupId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.rocksdb.WriteBatch;

/**
 * A group whose state machine copies each entry into two families, with replayable writes. Opening
 * it checks what must hold after any crash. Not thread-safe.
 */
final class ReplayedGroup {
  static final String DATA = "data";
  private static final String META = "meta";

  /** Keys of family {@code meta} that are no indexes. */
  private static final long APPLIED = -1;

  private static final long MARKED = -2;

  private final RaftDatabase database;
  private final GroupId id;
  private final SharedMetaStorage votes;
  private SharedLogStorage log;
  private long applied;

  ReplayedGroup(RaftDatabase database, long group) {
    this.database = database;
    this.id = new GroupId(group);
    this.log = LogFixture.log(database, group);
    this.votes = new SharedMetaStorage(database, id, LogFixture.PEERS);
    votes.load();
    this.applied = number(APPLIED);
    check();
  }

  /**
   * Opens a database whose segments and memtables fill quickly. Only family {@code data} starts
   * flushes.
   */
  static RaftDatabase openDatabase(Path directory, long walBypassAfterBytes) {
    RaftDatabase database = RaftDatabase.open(
        directory,
        List.of(
            new FamilySpec(DATA, options -> options.setWriteBufferSize(512 << 10)),
            FamilySpec.plain(META)),
        LogFixture.smallSegments().withSyncLog(true).withWalBypassAfterBytes(walBypassAfterBytes));
    database.useSegments();
    return database;
  }

  private void check() {
    assertThat(marked())
        .as("logged write that depends on applied data")
        .isLessThanOrEqualTo(applied);
    assertThat(log.getFirstLogIndex()).as("start of the replay").isLessThanOrEqualTo(applied + 1);
    for (long index = 1; index <= lastIndex(); index++) {
      boolean isApplied = index <= applied;
      assertThat(read(DATA, index).orElse(null)).isEqualTo(isApplied ? content(index) : null);
      assertThat(read(META, index).isPresent()).isEqualTo(isApplied);
      if (index >= log.getFirstLogIndex()) {
        assertThat(Objects.requireNonNull(log.getEntry(index)).getData())
            .isEqualTo(ByteBuffer.wrap(content(index)));
      }
    }
  }

  void randomStep(Random random) {
    int choice = random.nextInt(400);
    if (choice == 0) {
      mark();
    } else if (choice == 1) {
      reopenLog();
    } else if (choice < 20) {
      vote();
    } else if (choice < 60) {
      truncate();
    } else {
      appendAndApply();
    }
  }

  /**
   * Appends one entry, and applies it together with all entries that a crash has left unapplied.
   */
  void appendAndApply() {
    long next = lastIndex() + 1;
    assertThat(log.appendEntry(LogFixture.data(next, 1, content(next)))).isTrue();
    WriteBatchEncoder records = new WriteBatchEncoder(4096);
    while (applied < next) {
      applied++;
      put(records, DATA, applied, content(applied));
      put(records, META, applied, new byte[0]);
    }
    put(records, META, APPLIED, encode(applied));
    try (WriteBatch batch = new WriteBatch(records.toBatch())) {
      database.writeReplayable(batch);
    }
  }

  /** Records the applied index with a logged write, as a split does. */
  void mark() {
    WriteBatchEncoder records = new WriteBatchEncoder(64);
    put(records, META, MARKED, encode(applied));
    try (WriteBatch batch = new WriteBatch(records.toBatch())) {
      database.write(batch);
    }
  }

  void vote() {
    votes.setTerm(term() + 1);
  }

  void truncate() {
    if (applied > 0) {
      assertThat(log.truncatePrefix(applied)).isTrue();
      log.deleteCutRecords(Duration.ZERO);
    }
  }

  /** Starts the replica again in the same process. */
  void reopenLog() {
    log.shutdown();
    log = LogFixture.log(database, id.value());
  }

  boolean keepsEntry(long index) {
    return log.getEntry(index) != null;
  }

  long applied() {
    return applied;
  }

  long marked() {
    return number(MARKED);
  }

  long term() {
    return votes.getTerm();
  }

  long lastIndex() {
    return log.getLastLogIndex();
  }

  private long number(long key) {
    return read(META, key).map(value -> ByteBuffer.wrap(value).getLong()).orElse(0L);
  }

  private Optional<byte[]> read(String family, long key) {
    return database.get(database.family(family), key(key));
  }

  private void put(WriteBatchEncoder records, String family, long key, byte[] value) {
    records.put(database.family(family).getID(), key(key), value);
  }

  private byte[] key(long number) {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(id.value())
        .putLong(number)
        .array();
  }

  private static byte[] encode(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private static byte[] content(long index) {
    byte[] bytes = new byte[2_000];
    new Random(index).nextBytes(bytes);
    return bytes;
  }
}
