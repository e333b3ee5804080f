package io.quorate.datamove.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupBlock;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.watch.WatchEvent;
import io.quorate.datamove.archive.Timeline.Span;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage.Entry;
import io.quorate.datamove.storage.LimitedStorage;
import io.quorate.datamove.storage.MemoryStorage;
import io.quorate.datamove.storage.StorageException;
import io.quorate.model.Bytes;
import io.quorate.testing.FileSyncs;
import io.quorate.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files of changes, without a cluster: however their writing ends, each change is read once. */
class ChangeFilesTest {
  private static final int CHANGES = 70;

  private static List<KeyValue> records(long revision) {
    return List.of(
        new KeyValue(Bytes.utf8("key"), Bytes.utf8("value " + revision), 1, revision, revision, 0),
        ArchiveRecord.checkpoint(revision, 1_000 + revision));
  }

  private static List<Long> read(ArchiveStore store) {
    return read(store, store.readableChanges());
  }

  private static List<Long> read(ArchiveStore store, List<ChangeFile> files) {
    List<Long> revisions = new ArrayList<>();
    files.forEach(file -> store
        .reader()
        .read(
            file,
            records -> records.stream()
                .filter(ArchiveRecord::isChange)
                .map(KeyValue::modRevision)
                .forEach(revisions::add)));
    return revisions;
  }

  private static List<Long> upTo(long revision) {
    return LongStream.rangeClosed(1, revision).boxed().toList();
  }

  private static MemoryStorage smallFiles() {
    MemoryStorage storage = new MemoryStorage();
    AtomicLong nanos = new AtomicLong();
    try (ChangeWriter out = new UploadedChanges(storage, 0, nanos::get)) {
      for (long revision = 1; revision <= CHANGES; revision++) {
        out.append(records(revision));
        nanos.addAndGet(Duration.ofSeconds(3).toNanos());
        assertThat(out.sync()).isEqualTo(revision);
      }
    }
    assertThat(storage.list()).hasSize(CHANGES);
    return storage;
  }

  @Test
  void aChangeIsUploadedAfterTwoSeconds() {
    MemoryStorage storage = new MemoryStorage();
    AtomicLong nanos = new AtomicLong();
    try (ChangeWriter out = new UploadedChanges(storage, 0, nanos::get)) {
      nanos.set(Duration.ofSeconds(50).toNanos());
      out.append(records(1));
      nanos.addAndGet(Duration.ofMillis(1_999).toNanos());
      out.append(records(2));
      assertThat(out.sync()).isZero();
      nanos.addAndGet(Duration.ofMillis(1).toNanos());
      assertThat(out.sync()).isEqualTo(2);
      assertThat(storage.list()).extracting(Entry::name).containsExactly("changes-0-2.qca");
      out.append(List.of(ArchiveRecord.checkpoint(3, 0)));
      nanos.addAndGet(Duration.ofMillis(14_999).toNanos());
      assertThat(out.sync()).as("without a change").isEqualTo(2);
      nanos.addAndGet(Duration.ofMillis(1).toNanos());
      assertThat(out.sync()).isEqualTo(3);
    }
    assertThat(storage.list()).hasSize(2);
  }

  @Test
  void aRevisionIsReportedOnlyAfterItsFileIsSynced(@TempDir Path directory) throws IOException {
    try (ChangeWriter out = new AppendedChanges(new DirectoryStorage(directory), 0)) {
      out.append(records(1));

      assertThat(FileSyncs.during(() -> assertThat(out.sync()).isOne()))
          .contains(directory.resolve(ChangeFile.growingName(0)));
    }
  }

  @Test
  void aGrowingFileWithoutChangesMayBeDeletedWhileItIsRead(@TempDir Path directory) {
    DirectoryStorage storage = new DirectoryStorage(directory);
    ArchiveStore store = new ArchiveStore(storage);
    ChangeWriter out = new AppendedChanges(storage, 7);
    List<ChangeFile> listed = store.readableChanges();
    out.close();
    assertThat(listed).hasSize(1);
    assertThat(read(store, listed)).isEmpty();
  }

  @Test
  void onlyTheLastBlockOfAGrowingFileCanBeTorn(@TempDir Path directory) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    content.writeBytes(BackupBlock.magic());
    upTo(3).forEach(revision -> content.writeBytes(BackupBlock.encode(records(revision))));
    int lastBlock = content.size() - BackupBlock.encodedBytes(records(3));
    Path file = directory.resolve(ChangeFile.growingName(0));
    ArchiveStore store = new ArchiveStore(new DirectoryStorage(directory));

    for (int at = 0; at < content.size(); at++) {
      byte[] flipped = content.toByteArray();
      flipped[at] ^= (byte) (1 << at % 8);
      Files.write(file, flipped);
      if (at < lastBlock) {
        assertThat(store.hasCorruptGrowingFile()).isTrue();
        assertThatThrownBy(() -> read(store)).hasMessageContainingAll("corrupt", "--to-revision");
        // The next start of the archive must not hide it.
        assertThat(store.recover()).contains(3L);
        assertThatThrownBy(() -> read(store)).hasMessageContaining("corrupt");
        Files.delete(directory.resolve(store.changes().get(0).name()));
      } else {
        assertThat(read(store)).isEqualTo(upTo(2));
      }
      Files.write(file, Arrays.copyOf(content.toByteArray(), at));
      assertThat(store.hasCorruptGrowingFile()).isFalse();
      assertThat(read(store)).hasSize(Math.max(0, at - 8) / BackupBlock.encodedBytes(records(1)));
    }
  }

  @Test
  void aMergeCanBeKilledAtAnyPoint() {
    boolean killed = true;
    for (int writes = 0; killed; writes++) {
      MemoryStorage storage = smallFiles();
      ArchiveStore store = new ArchiveStore(storage);
      storage.failAfter(writes);
      try {
        new ChangeMerger(store).run();
        killed = false;
        assertThat(writes).as("writes of a whole merge").isGreaterThan(CHANGES / 2);
      } catch (StorageException e) {
        assertThat(read(store)).as("after %d writes", writes).isEqualTo(upTo(CHANGES));
        storage.failAfter(Integer.MAX_VALUE);
        new ChangeMerger(store).run();
      }
      assertThat(read(store)).isEqualTo(upTo(CHANGES));
      assertThat(storage.list()).hasSizeLessThan(MergePlan.FILES);
    }
  }

  /** A reader lists the files, and then they are merged. */
  @Test
  void mergedFilesAreReadFromTheNewOne() {
    ArchiveStore store = new ArchiveStore(smallFiles());
    List<ChangeFile> listed = store.readableChanges();
    new ChangeMerger(store).run();
    assertThat(read(store, listed)).isEqualTo(upTo(CHANGES));
  }

  /** Two processes can write for a moment, when one takes over. */
  @Test
  void overlappingFilesAreReadOnce() {
    MemoryStorage storage = new MemoryStorage();
    for (Span span :
        List.of(new Span(0, 20), new Span(12, 30), new Span(15, 18), new Span(30, 31))) {
      try (ChangeWriter out = new UploadedChanges(storage, span.from(), System::nanoTime)) {
        LongStream.rangeClosed(span.from() + 1, span.to())
            .forEach(revision -> out.append(records(revision)));
      }
    }
    ArchiveStore store = new ArchiveStore(storage);
    List<ChangeFile> listed = store.readableChanges();
    assertThat(read(store, listed)).isEqualTo(upTo(31));
    new ChangeMerger(store).merge(listed);
    new ChangeMerger(store).run();
    assertThat(storage.list()).hasSize(1);
    assertThat(read(store, listed)).isEqualTo(upTo(31));
  }

  @Test
  void aFullDiskLosesNothingThatWasArchived(@TempDir Path directory) {
    for (int free = 0; free < 700; free += 29) {
      LimitedStorage storage =
          new LimitedStorage(new DirectoryStorage(directory.resolve(Integer.toString(free))), free);
      ArchiveStore store = new ArchiveStore(storage);
      long[] archived = {0};
      assertThatThrownBy(() -> {
            try (ChangeWriter out = store.write(0)) {
              while (true) {
                out.append(records(archived[0] + 1));
                archived[0] = out.sync();
              }
            }
          })
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("No space left");
      assertThat(read(store)).as("%d bytes free", free).isEqualTo(upTo(archived[0]));

      storage.setFree(Long.MAX_VALUE);
      long last = store.recover().orElse(0L);
      assertThat(last).isEqualTo(archived[0]);
      try (ChangeWriter out = store.write(last)) {
        out.append(records(last + 1));
      }
      assertThat(read(store)).isEqualTo(upTo(last + 1));
    }
  }

  /** Over a long time, few small files remain and each byte is rewritten a few times only. */
  @Test
  void mergesAreFewAndSufficient() {
    Random random = new Random(3);
    List<ChangeFile> files = new ArrayList<>();
    long written = 0;
    long merged = 0;
    for (long revision = 0; revision < 10_000; revision++) {
      long bytes = 1_000L << random.nextInt(12);
      written += bytes;
      files.add(new ChangeFile("", new Span(revision, revision + 1), bytes));
      for (List<ChangeFile> run = MergePlan.next(files);
          !run.isEmpty();
          run = MergePlan.next(files)) {
        int at = files.indexOf(run.get(0));
        long sum = run.stream().mapToLong(ChangeFile::bytes).sum();
        merged += sum;
        Span span =
            new Span(run.get(0).span().from(), run.get(run.size() - 1).span().to());
        int count = run.size();
        files.subList(at, at + count).clear();
        files.add(at, new ChangeFile("", span, sum));
      }
      assertThat(files.stream().filter(file -> file.bytes() < MergePlan.LARGE_BYTES))
          .hasSizeLessThan(3 * MergePlan.FILES);
    }
    assertThat(merged).isLessThan(4 * written);
  }

  /**
   * Revision r has r changes. They arrive in batches that end anywhere, and the writer is killed
   * after any batch.
   */
  @Seeds(40)
  void aRevisionInFragmentsCountsWholeOrNotAtAll(long seed, @TempDir Path directory) {
    Random random = new Random(seed);
    List<Long> all = LongStream.rangeClosed(2, 12)
        .flatMap(revision -> LongStream.range(0, revision).map(sub -> revision))
        .boxed()
        .toList();
    ArchiveStore store = new ArchiveStore(
        random.nextBoolean() ? new MemoryStorage() : new DirectoryStorage(directory));
    for (long from = 1; from < 12; from = store.recover().orElse(1L)) {
      int next = all.indexOf(from + 1);
      assertThat(read(store)).isEqualTo(all.subList(0, next));
      ChangeWriter file = store.write(from);
      BatchWriter batches = new BatchWriter(file, from, revision -> 0);
      do {
        int end = Math.min(all.size(), next + 1 + random.nextInt(15));
        long complete = end == all.size() ? 12 : all.get(end) - 1;
        int sub = end == all.size() ? 0 : end - all.indexOf(complete + 1);
        List<WatchEvent> changes = all.subList(next, end).stream()
            .map(revision ->
                new WatchEvent(WatchEvent.Type.PUT, records(revision).get(0), Optional.empty()))
            .toList();
        batches.append(
            new ChangeBatch(List.of(), changes, new Checkpoint(complete, Optional.empty(), sub)),
            List.of());
        next = end;
      } while (next < all.size() && random.nextInt(4) > 0);
      if (random.nextBoolean()) {
        file.close();
      }
    }
    assertThat(read(store)).isEqualTo(all);
  }

  @Test
  void aLargeRevisionIsReadInBlocks() {
    ArchiveStore store = new ArchiveStore(new MemoryStorage());
    KeyValue large = new KeyValue(Bytes.utf8("key"), Bytes.wrap(new byte[1 << 20]), 1, 1, 1, 0);
    try (ChangeWriter out = store.write(0)) {
      out.append(Collections.nCopies(12, large));
      out.append(records(1));
    }
    List<Integer> sizes = new ArrayList<>();
    store.reader().read(store.changes().get(0), records -> sizes.add(records.size()));
    assertThat(sizes).hasSize(13).allMatch(size -> size <= 2);
  }
}
