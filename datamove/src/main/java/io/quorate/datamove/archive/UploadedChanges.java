package io.quorate.datamove.archive;

import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupBlock;
import io.quorate.datamove.archive.Timeline.Span;
import io.quorate.datamove.storage.FileStorage;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects changes for a few seconds and writes them as a complete file. {@link ChangeMerger}
 * merges these files later. The clock is a parameter.
 */
final class UploadedChanges implements ChangeWriter {
  /**
   * With the interval of {@link #sync} and an upload, a change is durable after less than five
   * seconds.
   */
  private static final long CHANGES_NANOS = Duration.ofSeconds(2).toNanos();

  /** Without changes, only the revision is recorded. */
  private static final long IDLE_NANOS = Duration.ofSeconds(15).toNanos();

  private static final int UPLOAD_BYTES = 8 << 20;
  private static final int IDLE_BYTES = 64 << 10;

  private final FileStorage storage;
  private final LongSupplier nanoTime;
  private final ByteArrayOutputStream collected = new ByteArrayOutputStream();
  private long from;
  private long to;
  private long since;
  private boolean hasChanges;
  private boolean failed;

  /** File of a revision that arrives in fragments. */
  private FileStorage.@Nullable NewFile fragments;

  UploadedChanges(FileStorage storage, long from, LongSupplier nanoTime) {
    this.storage = storage;
    this.nanoTime = nanoTime;
    start(from);
  }

  private void start(long from) {
    this.from = from;
    this.to = from;
    this.since = nanoTime.getAsLong();
    this.hasChanges = false;
    collected.reset();
    collected.writeBytes(BackupBlock.magic());
  }

  @Override
  public void append(List<KeyValue> records) {
    KeyValue last = records.get(records.size() - 1);
    if (fragments != null || !ArchiveRecord.isCheckpoint(last)) {
      appendFragment(records, last);
      return;
    }
    if (!hasChanges && records.stream().anyMatch(ArchiveRecord::isChange)) {
      hasChanges = true;
      since = nanoTime.getAsLong();
    } else if (records.size() == 1
        && last.modRevision() == from
        && collected.size() >= IDLE_BYTES) {
      // A cluster without writes would fill the memory with checkpoints of one revision.
      start(from);
    }
    ChangeWriter.blocks(records).forEach(collected::writeBytes);
    to = last.modRevision();
    if (collected.size() >= UPLOAD_BYTES) {
      write();
    }
  }

  /** Streams the revision into a file of its own, whose name is known from the first fragment. */
  private void appendFragment(List<KeyValue> records, KeyValue last) {
    FileStorage.NewFile file = fragments;
    if (file == null) {
      write();
      file = storage.create(ChangeFile.name(new Span(from, last.modRevision())));
      fragments = file;
      file.write(collected.toByteArray());
    }
    ChangeWriter.blocks(records).forEach(file::write);
    if (ArchiveRecord.isCheckpoint(last)) {
      file.finish();
      closeFragments();
      start(last.modRevision());
    }
  }

  private void closeFragments() {
    FileStorage.NewFile file = fragments;
    fragments = null;
    if (file != null) {
      file.close();
    }
  }

  @Override
  public long sync() {
    if (nanoTime.getAsLong() - since >= (hasChanges ? CHANGES_NANOS : IDLE_NANOS)) {
      write();
    }
    return from;
  }

  private void write() {
    if (to > from) {
      failed = true;
      storage.put(ChangeFile.name(new Span(from, to)), collected.toByteArray());
      failed = false;
      start(to);
    }
  }

  @Override
  public void close() {
    closeFragments();
    // After a failure, the next run reads the changes from the cluster again.
    if (!failed) {
      write();
    }
  }
}
