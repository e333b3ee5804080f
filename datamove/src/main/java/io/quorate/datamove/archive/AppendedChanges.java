package io.quorate.datamove.archive;

import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupBlock;
import io.quorate.datamove.archive.Timeline.Span;
import io.quorate.datamove.storage.AppendableStorage;
import io.quorate.datamove.storage.AppendableStorage.GrowingFile;
import io.quorate.datamove.storage.StorageException;
import java.util.List;

/** Appends changes to a file on disk, and starts a new file when it is large. */
final class AppendedChanges implements ChangeWriter {
  private static final long FILE_BYTES = 64L << 20;

  private final AppendableStorage storage;
  private GrowingFile out;
  private long from;
  private long bytes;
  /** Revision and size up to the last complete append. */
  private ChangeReader.Extent appended;
  /** The same for the last sync. */
  private ChangeReader.Extent durable;

  AppendedChanges(AppendableStorage storage, long from) {
    this.storage = storage;
    this.from = from;
    this.out = storage.append(ChangeFile.growingName(from));
    this.appended = new ChangeReader.Extent(from, 0);
    this.durable = appended;
    try {
      writeStart();
    } catch (StorageException e) {
      // What is left counts as a file without changes.
      out.close();
      throw e;
    }
  }

  private void writeStart() {
    bytes = 0;
    write(BackupBlock.magic());
    appended = new ChangeReader.Extent(from, bytes);
    durable = appended;
  }

  @Override
  public void append(List<KeyValue> records) {
    // A revision is never divided among files.
    if (bytes >= FILE_BYTES && bytes == appended.bytes()) {
      close();
      from = appended.to();
      out = storage.append(ChangeFile.growingName(from));
      writeStart();
    }
    ChangeWriter.blocks(records).forEach(this::write);
    KeyValue last = records.get(records.size() - 1);
    if (ArchiveRecord.isCheckpoint(last)) {
      appended = new ChangeReader.Extent(last.modRevision(), bytes);
    }
  }

  private void write(byte[] block) {
    out.write(block);
    bytes += block.length;
  }

  @Override
  public long sync() {
    ChangeReader.Extent synced = appended;
    // After a failed sync, the system may have dropped what it could not write, although it can
    // still be read. Then the file ends at the last sync that succeeded.
    appended = durable;
    out.sync();
    appended = synced;
    durable = synced;
    return synced.to();
  }

  /** Completes the file, without the end of a failed write or an incomplete revision. */
  @Override
  public void close() {
    out.close();
    complete(storage, from, appended.to(), appended.bytes());
  }

  /** Gives a file its final name, or deletes it if it has no changes. */
  static void complete(AppendableStorage storage, long from, long to, long bytes) {
    String name = ChangeFile.growingName(from);
    if (to == from) {
      storage.delete(name);
      storage.sync();
    } else {
      storage.complete(name, bytes, ChangeFile.name(new Span(from, to)));
    }
  }
}
