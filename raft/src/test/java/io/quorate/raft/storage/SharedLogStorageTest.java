package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import io.quorate.raft.GroupId;
import io.quorate.raft.segment.GroupEntries;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedLogStorageTest {
  private static final GroupId GROUP = new GroupId(7);

  @TempDir
  Path directory;

  private RaftDatabase database;

  @BeforeEach
  void open() {
    database = LogFixture.open(directory);
  }

  @AfterEach
  void close() {
    database.close();
  }

  private static List<LogEntry> entries(long from, long to, long term) {
    return LongStream.rangeClosed(from, to)
        .mapToObj(index -> LogFixture.data(index, term))
        .toList();
  }

  @Test
  void emptyLogHasFirstIndexOneAndNoLastIndex() {
    SharedLogStorage log = LogFixture.log(database, 7);
    assertThat(log.getFirstLogIndex()).isEqualTo(1);
    assertThat(log.getLastLogIndex()).isZero();
    assertThat(log.getEntry(1)).isNull();
  }

  @Test
  void emptyLogStartsAtItsFirstAppendedIndex() {
    SharedLogStorage log = LogFixture.log(database, 7);
    assertThat(log.appendEntries(entries(100, 104, 3))).isEqualTo(5);
    assertThat(log.getFirstLogIndex()).isEqualTo(100);
    assertThat(LogFixture.log(database, 7).getFirstLogIndex()).isEqualTo(100);
    assertThat(LogFixture.log(database, 7).getLastLogIndex()).isEqualTo(104);
  }

  private static PreparedAppend prepare(SharedLogStorage log, List<LogEntry> entries) {
    return Objects.requireNonNull(log.prepareAppend(entries, 1 << 20));
  }

  @Test
  void preparedAppendsShareOneSyncAndSurviveAKillBeforeTheirConfirmation(@TempDir Path killed)
      throws Exception {
    database.useSegments();
    SharedLogStorage one = LogFixture.log(database, 7);
    SharedLogStorage two = LogFixture.log(database, 8);
    one.appendEntries(entries(1, 1, 1));
    two.appendEntries(entries(1, 1, 1));
    long syncs = database.logWriter().stats().syncs();

    PreparedAppend.writeAll(
        List.of(prepare(one, entries(2, 5, 1)), prepare(two, entries(2, 3, 1))));
    LogFixture.copy(database, killed);

    assertThat(one.appendEntries(entries(2, 2, 1))).isEqualTo(1);
    assertThat(one.appendEntries(entries(3, 5, 1))).isEqualTo(3);
    assertThatThrownBy(() -> two.appendEntries(entries(2, 4, 1)))
        .hasMessageContaining("only 2 were written");
    assertThat(database.logWriter().stats().syncs()).isEqualTo(syncs + 1);
    one.appendEntries(entries(6, 6, 1));
    assertThat(database.logWriter().stats().syncs()).isEqualTo(syncs + 2);
    try (RaftDatabase restarted = LogFixture.open(killed)) {
      assertThat(LogFixture.log(restarted, 7).getLastLogIndex()).isEqualTo(5);
      assertThat(LogFixture.log(restarted, 8).getLastLogIndex()).isEqualTo(3);
    }
  }

  @Test
  void appendsThatNeedTheDatabaseAreNotPrepared() {
    SharedLogStorage log = LogFixture.log(database, 7);
    log.appendEntries(entries(1, 1, 1));
    assertThat(log.prepareAppend(entries(2, 2, 1), 1 << 20)).as("no segments").isNull();
    database.useSegments();
    assertThat(LogFixture.log(database, 8).prepareAppend(entries(1, 1, 1), 1 << 20))
        .as("bounds not durable")
        .isNull();
    assertThat(log.prepareAppend(List.of(LogFixture.configuration(2, 1, 3, false)), 1 << 20))
        .as("configuration")
        .isNull();
    assertThat(log.prepareAppend(entries(2, 2, 1), 1)).as("too large").isNull();
    assertThat(prepare(log, entries(2, 2, 1)).isWritten()).isFalse();
    assertThat(log.getLastLogIndex()).isEqualTo(1);
  }

  @Test
  void prefixMayBeTruncatedBeyondTheEnd() {
    SharedLogStorage log = LogFixture.log(database, 7);
    log.appendEntries(entries(1, 10, 1));
    assertThat(log.truncatePrefix(1000)).isTrue();
    assertThat(log.getFirstLogIndex()).isEqualTo(1000);
    assertThat(log.getLastLogIndex()).isZero();
    assertThat(log.appendEntries(entries(1000, 1001, 2))).isEqualTo(2);
    assertThat(LogFixture.log(database, 7).getLastLogIndex()).isEqualTo(1001);
  }

  @Test
  void entryIsReadableDuringItsTruncation() {
    SharedLogStorage log = LogFixture.log(database, 7);
    log.appendEntries(entries(1, 300, 1));
    List<String> corruption = new ArrayList<>();
    log.setCorruptionListener(corruption::add);
    assertThat(log.truncatePrefix(200)).isTrue();
    assertThat(log.getFirstLogIndex()).isEqualTo(200);
    assertThat(Objects.requireNonNull(log.getEntry(150)).getId().getIndex()).isEqualTo(150);
    log.deleteCutRecords(Duration.ofHours(1));
    assertThat(log.getEntry(150)).as("not old enough").isNotNull();
    log.deleteCutRecords(Duration.ZERO);
    assertThat(log.getEntry(150)).isNull();
    assertThat(log.getEntry(200)).isNotNull();
    assertThat(corruption).isEmpty();
  }

  @Test
  void truncatedRecordsLeftByAProcessAreDeletedByTheNext() {
    SharedLogStorage log = LogFixture.log(database, 7);
    log.appendEntries(entries(1, 300, 1));
    log.truncatePrefix(200);
    SharedLogStorage next = LogFixture.log(database, 7);
    assertThat(next.getFirstLogIndex()).isEqualTo(200);
    assertThat(next.getEntry(1)).isNotNull();
    next.deleteCutRecords(Duration.ZERO);
    assertThat(next.getEntry(1)).isNull();
    assertThat(next.getEntry(199)).isNull();
    assertThat(next.getEntry(200)).isNotNull();
  }

  @Test
  void aGapIsABrokenInvariant() {
    SharedLogStorage log = LogFixture.log(database, 7);
    log.appendEntries(entries(1, 10, 1));
    assertThatThrownBy(() -> log.appendEntries(entries(12, 12, 1)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("group=7 append at 12");
  }

  @Test
  void aResetLeavesANoOpOfTermZeroForTheProcessAndAnEmptyLogForTheNext() {
    SharedLogStorage log = LogFixture.log(database, 7);
    log.appendEntries(entries(1, 10, 1));
    assertThat(log.reset(50)).isTrue();
    assertThat(log.getFirstLogIndex()).isEqualTo(50);
    assertThat(log.getLastLogIndex()).isEqualTo(50);
    LogEntry left = Objects.requireNonNull(log.getEntry(50));
    assertThat(left.getType()).isEqualTo(EntryType.ENTRY_TYPE_NO_OP);
    assertThat(left.getId().getTerm()).isZero();

    SharedLogStorage reopened = LogFixture.log(database, 7);
    assertThat(reopened.getFirstLogIndex()).isEqualTo(50);
    assertThat(reopened.getLastLogIndex()).isZero();

    log.appendEntries(entries(50, 50, 4));
    assertThat(Objects.requireNonNull(log.getEntry(50)).getId().getTerm()).isEqualTo(4);
  }

  @Test
  void aResetToAnEntryItHasKeepsItInSight() {
    SharedLogStorage log = LogFixture.log(database, 7);
    log.appendEntries(entries(1, 10, 3));
    log.reset(5);
    assertThat(log.getFirstLogIndex()).isEqualTo(5);
    assertThat(log.getLastLogIndex()).isEqualTo(5);
    assertThat(Objects.requireNonNull(log.getEntry(5)).getId().getTerm()).isEqualTo(3);
  }

  @Test
  void corruptRecordIsDetectedAndReported() throws Exception {
    SharedLogStorage log = LogFixture.log(database, 7);
    log.appendEntries(entries(1, 20, 1));
    byte[] key = RaftKeys.log(GROUP, 3);
    byte[] value = database.db().get(database.logFamily(), key);
    value[value.length - 1] ^= 1;
    database.db().put(database.logFamily(), key, value);
    List<String> reports = new ArrayList<>();
    log.setCorruptionListener(reports::add);
    assertThatThrownBy(() -> log.getEntry(3))
        .isInstanceOf(LogEntryCorruptedException.class)
        .hasMessageContaining("group=7 log entry 3: record is corrupt");
    assertThat(reports).hasSize(1);
    assertThat(log.getEntry(4)).isNotNull();
  }

  @Test
  void aRecordUnderAnothersKeyIsFoundOut() throws Exception {
    SharedLogStorage log = LogFixture.log(database, 7);
    log.appendEntries(entries(1, 20, 1));
    byte[] value = database.db().get(database.logFamily(), RaftKeys.log(GROUP, 4));
    database.db().put(database.logFamily(), RaftKeys.log(GROUP, 3), value);
    assertThatThrownBy(() -> log.getEntry(3)).isInstanceOf(LogEntryCorruptedException.class);
  }

  @Test
  void aMissingRecordIsFoundOut() throws Exception {
    SharedLogStorage log = LogFixture.log(database, 7);
    log.appendEntries(entries(1, 20, 1));
    database.db().delete(database.logFamily(), RaftKeys.log(GROUP, 3));
    assertThatThrownBy(() -> log.getEntry(3))
        .isInstanceOf(LogEntryCorruptedException.class)
        .hasMessageContaining("missing");
  }

  @Test
  void anUnknownFormatIsRefused() throws Exception {
    SharedLogStorage log = LogFixture.log(database, 7);
    log.appendEntries(entries(1, 20, 1));
    byte[] value = database.db().get(database.logFamily(), RaftKeys.log(GROUP, 3));
    value[0] = 9;
    database.db().put(database.logFamily(), RaftKeys.log(GROUP, 3), value);
    assertThatThrownBy(() -> log.getEntry(3)).hasMessageContaining("record of format 9");
  }

  @Test
  void readersDoNotDisturbEachOtherByMovingPositions() {
    SharedLogStorage log = LogFixture.log(database, 7);
    LogEntry entry = LogFixture.data(1, 1);
    int length = entry.getData().remaining();
    log.appendEntries(List.of(entry));
    entry.getData().position(length);
    LogEntry one = Objects.requireNonNull(log.getEntry(1));
    one.getData().position(length);
    assertThat(Objects.requireNonNull(log.getEntry(1)).getData().remaining()).isEqualTo(length);
  }

  @Test
  void appendedBytesGrow() {
    SharedLogStorage log = LogFixture.log(database, 7);
    log.appendEntries(List.of(LogFixture.data(1, 1, new byte[1000])));
    assertThat(log.appendedBytes()).isBetween(1000L, 1200L);
  }

  @Test
  void logIsCompleteIfItsEntriesLeaveTheSegmentsWhileItIsOpened() throws Exception {
    database.useSegments();
    SharedLogStorage before = LogFixture.log(database, 7);
    before.appendEntries(entries(1, 10, 1));
    before.shutdown();
    SegmentStore segments = Objects.requireNonNull(database.segments());
    GroupEntries moving = segments.log().use(7);
    AtomicReference<@Nullable SharedLogStorage> opened = new AtomicReference<>();
    Thread opener = new Thread(() -> opened.set(LogFixture.log(database, 7)));
    moving.structure().lock();
    try {
      opener.start();
      while (!moving.structure().hasQueuedThread(opener)) {
        Thread.onSpinWait();
      }
      WriteBatchEncoder batch = new WriteBatchEncoder(256);
      for (long index = 1; index <= 10; index++) {
        new EntryRows(database, GROUP)
            .put(batch, index, segments.read(moving, index).orElseThrow());
      }
      database.logWriter().append(batch);
      moving.moved(10);
    } finally {
      moving.structure().unlock();
    }
    opener.join();
    SharedLogStorage log = Objects.requireNonNull(opened.get());
    assertThat(log.getLastLogIndex()).isEqualTo(10);
    assertThat(Objects.requireNonNull(log.getEntry(1)).getId().getTerm()).isEqualTo(1);
  }

  @Test
  void appendsAreDelayedUntilTheCleanerCatchesUp() throws Exception {
    try (RaftDatabase small = LogFixture.openWithSmallSegments(directory.resolve("small"))) {
      small.useSegments();
      SharedLogStorage old = LogFixture.log(small, 7);
      old.appendEntries(entries(1, 1, 1));
      SegmentStore segments = Objects.requireNonNull(small.segments());
      SharedLogStorage log = LogFixture.log(small, 8);
      GroupEntries held = segments.log().use(7);
      held.structure().lock();
      try {
        // The cleaner cannot move the entry out of the first segment.
        long index = 1;
        while (segments.log().segments() <= SegmentStore.SEGMENTS_MAX) {
          log.appendEntries(List.of(LogFixture.data(index++, 1, new byte[60_000])));
        }
        long startedAt = System.nanoTime();
        log.appendEntries(List.of(LogFixture.data(index, 1, new byte[10])));
        assertThat(Duration.ofNanos(System.nanoTime() - startedAt))
            .isGreaterThanOrEqualTo(SegmentCleaner.DELAY);
      } finally {
        held.structure().unlock();
      }
      while (segments.log().isFull()) {
        Thread.onSpinWait();
      }
      assertThat(Objects.requireNonNull(old.getEntry(1)).getId().getTerm()).isEqualTo(1);
    }
  }

  @Test
  void segmentsThatCannotBeUsedAreClosed() {
    database.close();
    assertThatThrownBy(() -> database.useSegments()).hasMessageContaining("closed");
    assertThat(Thread.getAllStackTraces().keySet())
        .extracting(Thread::getName)
        .doesNotContain("raft-log-appender-" + directory.getFileName());
  }
}
