package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.raft.GroupId;
import io.quorate.raft.mailbox.MailboxPool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.SstFileWriter;
import org.rocksdb.WriteBatch;

/**
 * Crashes a database after unlogged writes. {@link ReplayedGroup} checks the consistency of each
 * image.
 */
@Timeout(60)
class WalBypassTest {
  @TempDir
  Path directory;

  private RaftDatabase database;
  private ReplayedGroup group;

  /** The first two entries use the write-ahead log, and the other eight bypass it. */
  @BeforeEach
  void applyTenEntries() {
    database = ReplayedGroup.openDatabase(directory.resolve("live"), 5_000);
    group = new ReplayedGroup(database, 1);
    apply(10);
  }

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void voteIsDurableWithoutUnloggedData() throws Exception {
    group.vote();

    afterCrash(found -> {
      assertThat(found.term()).isEqualTo(1);
      assertThat(found.lastIndex()).isEqualTo(10);
      assertThat(found.applied()).isEqualTo(2);
    });
  }

  @Test
  void syncMakesUnloggedDataDurable() throws Exception {
    database.sync();

    afterCrash(found -> assertThat(found.applied()).isEqualTo(10));
  }

  @Test
  void loggedWriteDoesNotOvertakeUnloggedData() throws Exception {
    group.mark();
    group.vote();

    afterCrash(found -> assertThat(found.marked()).isEqualTo(10));
  }

  @Test
  void seriesOfLoggedWritesSuspendsOnce() {
    for (int i = 0; i < 10; i++) {
      group.mark();
      apply(2);
    }
    assertThat(database.bypass().suspensions()).isEqualTo(1);

    long before = database.bypass().unloggedBytes();
    apply(1);
    assertThat(database.bypass().unloggedBytes()).isGreaterThan(before);
  }

  @Test
  void flushBeforeALoggedWriteLetsLaterWritesBypassTheLog() throws Exception {
    database.flushReplayable();
    apply(1);
    group.vote();

    assertThat(database.bypass().suspensions()).isZero();
    afterCrash(found -> assertThat(found.applied()).isEqualTo(10));
  }

  @Test
  void loggedWriteNeedsNoFlushAfterOneAheadOfIt() throws Exception {
    MemtableFlush.aheadOfLoggedWrites(database, Duration.ofHours(1));
    for (int i = 0; i < 2; i++) {
      apply(10);
      group.mark();
    }
    group.vote();

    assertThat(database.bypass().suspensions()).isEqualTo(1);
    afterCrash(found -> assertThat(found.marked()).isEqualTo(30));
  }

  @Test
  void bypassResumesIfTheExpectedWriteNeverComes() {
    MemtableFlush.aheadOfLoggedWrites(database, Duration.ofNanos(1));
    long before = database.bypass().unloggedBytes();
    apply(3);

    assertThat(database.bypass().unloggedBytes()).isGreaterThan(before);
  }

  @Test
  void seriesOfFlushesSuspends() {
    for (int i = 0; i < 100 && database.bypass().suspensions() == 0; i++) {
      database.flushReplayable();
    }

    assertThat(database.bypass().suspensions()).isEqualTo(1);
  }

  @Test
  void waitForAFlushLeavesAThreadForOtherGroups() throws Exception {
    MailboxPool pool = new MailboxPool("test-", 1);
    database.db().pauseBackgroundWork();
    try {
      CompletableFuture<Void> flush = CompletableFuture.runAsync(database::flush, pool);
      await()
          .until(
              () -> database.db().getAggregatedLongProperty("rocksdb.num-immutable-mem-table") > 0);

      assertThat(CompletableFuture.runAsync(() -> {}, pool)).succeedsWithin(Duration.ofSeconds(20));
      assertThat(flush).isNotDone();
    } finally {
      database.db().continueBackgroundWork();
      assertThat(pool.close(Duration.ofSeconds(20))).isTrue();
    }
  }

  @Test
  void lostTruncationBringsBackNothingOfADeletedGroup() throws Exception {
    GroupId deleted = new GroupId(2);
    SharedLogStorage log = LogFixture.log(database, deleted.value());
    assertThat(log.appendEntry(LogFixture.data(1, 1))).isTrue();
    assertThat(log.appendEntry(LogFixture.configuration(2, 1, 3, false))).isTrue();
    assertThat(log.appendEntry(LogFixture.data(3, 1))).isTrue();
    // A new log and its first truncation suspend the bypass.
    assertThat(log.truncatePrefix(2)).isTrue();
    apply(5);
    assertThat(log.truncatePrefix(3)).isTrue();
    log.shutdown();
    try (WriteBatch batch = new WriteBatch()) {
      new GroupSeeds(database).delete(batch, deleted);
      database.writeIndependent(batch);
    }
    database.syncWal();

    Path image = directory.resolve("image");
    LogFixture.copy(database, image);
    try (RaftDatabase restarted = ReplayedGroup.openDatabase(image, 0)) {
      assertThat(new ReplayedGroup(restarted, 1).applied()).isLessThan(group.applied());
      assertThat(restarted.get(restarted.raftFamily(), RaftKeys.configuration(deleted, 2)))
          .isEmpty();
    }
  }

  @Test
  void firstSnapshotOfAReplicaNeitherFlushesNorSuspends() throws Exception {
    SharedLogStorage log = LogFixture.log(database, 2);

    assertThat(log.truncatePrefix(50)).isTrue();
    assertThat(log.appendEntry(LogFixture.data(50, 1))).isTrue();

    assertThat(database.bypass().suspensions()).isZero();
    afterCrash(found -> assertThat(found.applied()).isEqualTo(2));
  }

  @Test
  void lostDisposableWriteIsNoLossOfSyncedRecords() throws Exception {
    database.sync();
    byte[] key = {'x'};
    try (WriteBatch batch = new WriteBatch()) {
      batch.put(database.family(ReplayedGroup.DATA), key, new byte[100]);
      database.writeDisposable(batch);
    }
    database.sync();

    assertThat(database.bypass().suspensions()).isEqualTo(1);
    Path image = directory.resolve("image");
    LogFixture.copy(database, image);
    try (RaftDatabase restarted = ReplayedGroup.openDatabase(image, 0)) {
      assertThat(restarted.get(restarted.family(ReplayedGroup.DATA), key)).isEmpty();
      assertThat(new ReplayedGroup(restarted, 1).applied()).isEqualTo(10);
    }
  }

  @Test
  void truncatedEntriesStayUntilTheirDataAreFlushed() throws Exception {
    group.truncate();
    group.vote();
    assertThat(group.keepsEntry(3)).isTrue();
    afterCrash(found -> assertThat(found.applied()).isEqualTo(2));

    database.flush();
    group.truncate();
    assertThat(group.keepsEntry(3)).isFalse();
    assertThat(database.bypass().suspensions()).isZero();
  }

  @Test
  void restartedReplicaDoesNotLogAnUnflushedTruncation() throws Exception {
    group.truncate();
    group.reopenLog();
    apply(1);

    afterCrash(found -> assertThat(found.applied()).isEqualTo(10));
  }

  @Test
  void fullMemtableFlushesAllFamilies() throws Exception {
    apply(1_000);

    afterCrash(found -> assertThat(found.applied()).isGreaterThan(100));
  }

  @Test
  void compactionOfOneFamilyFlushesAll() throws Exception {
    database.db().compactRange(database.family(ReplayedGroup.DATA));

    afterCrash(found -> assertThat(found.applied()).isEqualTo(10));
  }

  @Test
  void ingestionIntoOneFamilyFlushesAll() throws Exception {
    String file = directory.resolve("overlapping.sst").toString();
    try (EnvOptions env = new EnvOptions();
        Options options = new Options();
        SstFileWriter writer = new SstFileWriter(env, options);
        IngestExternalFileOptions ingestion = new IngestExternalFileOptions()) {
      writer.open(file);
      writer.put(new byte[] {0}, new byte[0]);
      writer.put(new byte[] {1}, new byte[0]);
      writer.finish();
      database
          .db()
          .ingestExternalFile(database.family(ReplayedGroup.DATA), List.of(file), ingestion);
    }

    afterCrash(found -> assertThat(found.applied()).isEqualTo(10));
  }

  @Test
  void lostVoteIsNoticedAfterUnloggedWrites() throws Exception {
    group.vote();

    assertLossOfLastLoggedRecordIsNoticed();
  }

  @Test
  void lostMoveOfEntriesIsNoticedAfterUnloggedWrites() throws Exception {
    try (WriteBatch batch = new WriteBatch()) {
      batch.put(database.logFamily(), RaftKeys.log(new GroupId(2), 1), new byte[100]);
      database.writeIndependent(batch);
    }
    database.syncWal();

    assertLossOfLastLoggedRecordIsNoticed();
  }

  private void assertLossOfLastLoggedRecordIsNoticed() throws Exception {
    Path image = directory.resolve("image");
    LogFixture.copy(database, image);
    try (Stream<Path> files = Files.list(image)) {
      Path wal = files
          .filter(file -> file.toString().endsWith(".log"))
          .max(Path::compareTo)
          .orElseThrow();
      byte[] whole = Files.readAllBytes(wal);
      Files.write(wal, Arrays.copyOf(whole, whole.length - 1));
    }

    assertThatThrownBy(() -> ReplayedGroup.openDatabase(image, 0).close())
        .hasMessageContaining("is corrupt");
  }

  @Test
  void closedDatabaseOpensWholeWithoutTheBypass() {
    database.close();
    database = ReplayedGroup.openDatabase(database.directory(), RaftDatabaseConfig.NO_WAL_BYPASS);

    assertThat(new ReplayedGroup(database, 1).applied()).isEqualTo(10);
  }

  private void apply(int entries) {
    for (int i = 0; i < entries; i++) {
      group.appendAndApply();
    }
  }

  private void afterCrash(Consumer<ReplayedGroup> check) throws Exception {
    Path image = directory.resolve("image");
    LogFixture.copy(database, image);
    try (RaftDatabase restarted = ReplayedGroup.openDatabase(image, 0)) {
      check.accept(new ReplayedGroup(restarted, 1));
    }
  }
}
