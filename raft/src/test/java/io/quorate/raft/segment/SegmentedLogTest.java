package io.quorate.raft.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentedLogTest {
  private static final long GROUP = 7;
  private static final int ENTRIES = 60;
  private static final int PLACES = 300;

  @TempDir
  Path directory;

  private final Random random = new Random(3);
  private long synced;

  private interface Corruption {
    void to(RandomAccessFile file, long size) throws IOException;
  }

  private SegmentedLog open(Path path, long syncedBefore) throws IOException {
    return SegmentedLog.open(
        path,
        new SegmentedLog.Config(8 << 10, 4, false),
        group -> 0,
        syncedBefore,
        position -> synced = position);
  }

  private static byte[] content(long index) {
    byte[] content = new byte[(int) (index * 37 % 900)];
    new Random(index).nextBytes(content);
    return content;
  }

  private static void append(SegmentedLog log, GroupEntries entries, long from, long to)
      throws IOException {
    SegmentBatch batch = SegmentBatch.entries(entries, from, 16);
    for (long index = from; index <= to; index++) {
      byte[] content = content(index);
      int at = batch.add(content.length);
      System.arraycopy(content, 0, batch.array(), at, content.length);
    }
    log.write(List.of(batch));
  }

  /** Writes blocks of one to three entries and notes the position of the last one. */
  @BeforeEach
  void write() throws IOException {
    try (SegmentedLog log = SegmentedLog.open(
        directory.resolve("image"),
        new SegmentedLog.Config(8 << 10, 4, true),
        group -> 0,
        0,
        position -> synced = position)) {
      GroupEntries entries = log.use(GROUP);
      long next = 1;
      while (next <= ENTRIES) {
        long to = Math.min(ENTRIES, next + random.nextInt(3));
        append(log, entries, next, to);
        next = to + 1;
      }
    }
  }

  @Test
  void logWithoutPreallocationWritesNoZerosAheadAndOpensWhole() throws IOException {
    Path path = directory.resolve("unextended");
    try (SegmentedLog log = open(path, 0)) {
      log.setPreallocating(false);
      GroupEntries entries = log.use(GROUP);
      for (long index = 1; index <= ENTRIES; index++) {
        append(log, entries, index, index);
      }
      // Like a segment that is deleted during the measurement, the link is listed and has no size.
      Path vanished =
          Files.createSymbolicLink(directory.resolve("link"), directory.resolve("none"));
      assertThat(log.diskBytes()).isLessThanOrEqualTo(log.segments() * (8L << 10));
      Files.delete(vanished);
      assertWhole(log);
    }
    try (SegmentedLog log = open(path, 0)) {
      assertWhole(log);
    }
  }

  private static void assertWhole(SegmentedLog log) throws IOException {
    GroupEntries entries = log.use(GROUP);
    assertThat(entries.firstIndex()).isEqualTo(1);
    assertThat(entries.lastIndex()).isEqualTo(ENTRIES);
    for (long index = 1; index <= ENTRIES; index++) {
      assertThat(log.read(entries, index)).hasValue(content(index));
    }
  }

  private Path copy() throws IOException {
    Path copy = Files.createTempDirectory(directory, "copy");
    try (Stream<Path> files = Files.list(directory.resolve("image"))) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    return copy;
  }

  private static List<Path> segments(Path path) throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files.filter(file -> file.toString().endsWith(".segment")).sorted().toList();
    }
  }

  private static void corrupt(Path file, Corruption corruption) throws IOException {
    try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
      corruption.to(opened, opened.length());
    }
  }

  /**
   * Damages all segments in turn. Returns how often the log was refused; otherwise it must be
   * complete.
   */
  private int refusals(long knownSynced, Corruption corruption) throws IOException {
    int refused = 0;
    for (int place = 0; place < PLACES; place++) {
      Path copy = copy();
      List<Path> files = segments(copy);
      corrupt(files.get(place % files.size()), corruption);
      try (SegmentedLog log = open(copy, knownSynced)) {
        assertWhole(log);
      } catch (SegmentedLog.LossException e) {
        refused++;
      }
    }
    return refused;
  }

  private void flipBit(RandomAccessFile file, long size) throws IOException {
    long at = random.nextLong(Math.min(size, 8 << 10));
    file.seek(at);
    int old = file.read();
    file.seek(at);
    file.write(old ^ 1 << random.nextInt(8));
  }

  @Test
  void aWriteIsSyncedBeforeItReturns() throws Exception {
    Path path = directory.resolve("synced");
    try (SegmentedLog log = SegmentedLog.open(
        path, new SegmentedLog.Config(8 << 10, 4, true), group -> 0, 0, position -> {})) {
      GroupEntries entries = log.use(GROUP);
      append(log, entries, 1, 1);
      List<String> calls = ObservedChannel.callsOf(log);

      append(log, entries, 2, 2);

      assertThat(calls).containsExactly("write", "sync");
    }
  }

  @Test
  void logIsCompleteAndWritableAfterARestart() throws IOException {
    Path copy = copy();
    try (SegmentedLog log = open(copy, synced)) {
      assertWhole(log);
      append(log, log.use(GROUP), ENTRIES + 1, ENTRIES + 2);
    }
    try (SegmentedLog log = open(copy, synced)) {
      assertThat(log.use(GROUP).lastIndex()).isEqualTo(ENTRIES + 2);
      assertThat(log.read(log.use(GROUP), ENTRIES + 2)).hasValue(content(ENTRIES + 2));
    }
  }

  @Test
  void flippedBitIsNoticed() throws IOException {
    assertThat(refusals(synced, this::flipBit)).isGreaterThan(PLACES / 2);
  }

  @Test
  void truncatedSegmentIsNoticed() throws IOException {
    assertThat(refusals(synced, (file, size) -> file.setLength(random.nextLong(4 << 10))))
        .isGreaterThan(PLACES * 3 / 4);
  }

  @Test
  void missingSegmentIsNoticed() throws IOException {
    List<Path> files = segments(directory.resolve("image"));
    assertThat(files).hasSizeGreaterThan(2);
    for (int missing = 1; missing < files.size(); missing++) {
      Path copy = copy();
      Files.delete(segments(copy).get(missing));
      assertThatThrownBy(() -> open(copy, synced).close())
          .isInstanceOf(SegmentedLog.LossException.class);
    }
  }

  @Test
  void corruptBlockBeforeTheLastIsDetectedWithoutTheSyncMarker() throws IOException {
    for (int place = 0; place < PLACES; place++) {
      Path copy = copy();
      // Not in the last segment, so other blocks follow.
      List<Path> files = segments(copy);
      corrupt(files.get(random.nextInt(files.size() - 1)), (file, size) -> {
        file.seek(SegmentFormat.BLOCK_HEADER + random.nextInt(1 << 10));
        int old = file.read();
        file.seek(file.getFilePointer() - 1);
        file.write(old ^ 1);
      });
      assertThatThrownBy(() -> open(copy, 0).close())
          .isInstanceOf(SegmentedLog.LossException.class);
    }
  }

  @Test
  void incompleteBlockAfterTheLastSyncIsIgnored() throws IOException {
    for (int length : new int[] {1, 28, 500, 4_000}) {
      Path copy = copy();
      Path last = segments(copy).get(segments(copy).size() - 1);
      long end;
      try (SegmentedLog log = open(copy, synced)) {
        end = SegmentPosition.offset(log.end());
        append(log, log.use(GROUP), ENTRIES + 1, ENTRIES + 8);
      }
      // The end of the block never reached the disk.
      corrupt(last, (file, size) -> file.setLength(end + length));
      try (SegmentedLog log = open(copy, 0)) {
        assertWhole(log);
        append(log, log.use(GROUP), ENTRIES + 1, ENTRIES + 1);
      }
      try (SegmentedLog log = open(copy, synced)) {
        assertThat(log.use(GROUP).lastIndex()).isEqualTo(ENTRIES + 1);
      }
    }
  }

  /** After a failed sync the kernel returns the block from its cache, but never writes it. */
  @Test
  void blockWhoseSyncIsNotKnownIsWrittenAgain() throws IOException {
    Path copy = copy();
    Path newest = segments(copy).get(segments(copy).size() - 1);
    Path cached = Files.createLink(directory.resolve("cached"), newest);
    long last = synced;

    SegmentedLog.open(
            copy, new SegmentedLog.Config(8 << 10, 4, true), group -> 0, last - 1, position -> {})
        .close();
    // The reboot: the block is gone from the file that the failed sync belongs to.
    corrupt(cached, (file, size) -> file.setLength(SegmentPosition.offset(last)));

    try (SegmentedLog log = open(copy, last)) {
      assertWhole(log);
    }
  }

  @Test
  void releasedSegmentIsReusedAndItsOldBlocksAreIgnored() throws IOException {
    Path copy = copy();
    try (SegmentedLog log = open(copy, synced)) {
      GroupEntries entries = log.use(GROUP);
      assertThatThrownBy(log::releaseOldest).isInstanceOf(IllegalStateException.class);
      long next = ENTRIES + 1;
      for (int round = 0; round < 20; round++) {
        while (!log.isFull()) {
          append(log, entries, next, next);
          next++;
        }
        long first = log.lastIndexInOldest(entries) + 1;
        entries.truncateBefore(first);
        log.releaseOldest();
        try (SegmentedLog reopened = open(copy, synced)) {
          GroupEntries found = reopened.use(GROUP);
          assertThat(found.firstIndex()).isEqualTo(first);
          assertThat(found.lastIndex()).isEqualTo(next - 1);
          assertThat(reopened.read(found, first)).hasValue(content(first));
        }
      }
      assertThat(log.diskBytes()).isLessThan(6 * (8 << 10) + 6 * (256 << 10));
    }
  }

  @Test
  void entriesOfAnEarlierLogOfTheGroupAreIgnored() throws IOException {
    Path copy = copy();
    long start;
    try (SegmentedLog log = open(copy, synced)) {
      start = log.end();
      GroupEntries entries = log.use(GROUP);
      entries.discardBefore(start);
      append(log, entries, 20, 21);
    }
    try (SegmentedLog log = SegmentedLog.open(
        copy, new SegmentedLog.Config(8 << 10, 4, false), group -> start, 0, position -> {})) {
      GroupEntries entries = log.use(GROUP);
      assertThat(entries.firstIndex()).isEqualTo(20);
      assertThat(entries.lastIndex()).isEqualTo(21);
      assertThat(log.lowestAtStart()).containsEntry(GROUP, 20L);
    }
  }

  @Test
  void interruptedThreadCanWrite() throws IOException {
    try (SegmentedLog log = open(copy(), synced)) {
      Thread.currentThread().interrupt();
      append(log, log.use(GROUP), ENTRIES + 1, ENTRIES + 1);
      assertThat(Thread.interrupted()).isTrue();
      append(log, log.use(GROUP), ENTRIES + 2, ENTRIES + 2);
      assertThat(log.read(log.use(GROUP), ENTRIES + 1)).hasValue(content(ENTRIES + 1));
    }
  }
}
