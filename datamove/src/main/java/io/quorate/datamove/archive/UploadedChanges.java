package io.quorate.datamove.archive;

import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupBlock;
import io.quorate.datamove.archive.Timeline.Span;
import io.quorate.datamove.storage.FileStorage;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Collects changes for a few seconds and writes them as a complete file. {@link ChangeMerger} merges these files later.
 * The clock is a parameter.
 */
final class UploadedChanges implements ChangeWriter {
  /** With the interval of {@link #sync} and an upload, a change is durable after less than five seconds. */
  private static final long CHANGES_NANOS = Duration.ofSeconds(2).toNanos();

  /** Without changes, only the revision is recorded. */
  private static final long IDLE_NANOS = Duration.ofMinutes(1).toNanos();

  private static final int UPLOAD_BYTES = 8 << 20;

  private final FileStorage storage;
  private final LongSupplier nanoTime;
  private final ByteArrayOutputStream collected = new ByteArrayOutputStream();
  private long from;
  private long to;
  private long since;
  private boolean hasChanges;
  private boolean failed;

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
    if (!hasChanges && records.stream().anyMatch(ArchiveRecord::isChange)) {
      hasChanges = true;
      since = nanoTime.getAsLong();
    }
    ChangeWriter.blocks(records).forEach(collected::writeBytes);
    to = records.get(records.size() - 1).modRevision();
    if (collected.size() >= UPLOAD_BYTES) {
      write();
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
    // After a failure, the next run reads the changes from the cluster again.
    if (!failed) {
      write();
    }
  }
}
