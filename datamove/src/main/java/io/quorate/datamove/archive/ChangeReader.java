package io.quorate.datamove.archive;

import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupBlock;
import io.quorate.client.backup.BackupException;
import io.quorate.client.backup.BackupRecords;
import io.quorate.datamove.backup.BlockReader;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.StorageException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads files of changes, also while the archive is written. Thread-safe. Blocks on I/O. */
final class ChangeReader {
  private static final int BUFFER_BYTES = 1 << 20;

  private final FileStorage storage;

  /**
   * Complete part of a file that grows.
   *
   * @param to revision of the last checkpoint
   * @param bytes size up to the last checkpoint
   */
  record Extent(long to, long bytes) {}

  ChangeReader(FileStorage storage) {
    this.storage = storage;
  }

  /**
   * Passes on the changes of a file's span, with its other records, block by block: a revision of
   * any size needs little memory. A file that is missing was completed or merged since it was
   * listed: then its changes are read from the new file.
   */
  void read(ChangeFile file, Consumer<List<KeyValue>> records) {
    Extent read;
    try {
      read = read(storage.read(file.name()), file, records);
    } catch (StorageException.Missing e) {
      if (file.isGrowing() && file.span().from() == file.span().to()) {
        // Its writer has deleted it, since it had no changes.
        return;
      }
      ChangeFile newer = storage.list().stream()
          .flatMap(entry -> ChangeFile.complete(entry.name(), entry.bytes()).stream())
          .filter(each -> each.covers(file.span()))
          .findFirst()
          .orElseThrow(() -> e)
          .withSpan(file.span());
      read = read(storage.read(newer.name()), newer, records);
    }
    if (read.to() < file.span().to()) {
      throw new BackupException(storage + "/" + file.name() + " is truncated: it ends at revision "
          + read.to() + " instead of " + file.span().to());
    }
  }

  /**
   * Returns how much of a growing file is complete. After a crash, an incomplete block can follow.
   */
  Extent extent(ChangeFile growing) {
    return read(
        storage.read(growing.name()),
        growing.withSpan(new Timeline.Span(growing.span().from(), Long.MAX_VALUE)),
        records -> {});
  }

  private Extent read(InputStream raw, ChangeFile file, Consumer<List<KeyValue>> records) {
    byte[] magic = BackupBlock.magic();
    Extent complete = new Extent(file.span().from(), 0);
    long at = magic.length;
    try (DataInputStream in = new DataInputStream(new BufferedInputStream(raw, BUFFER_BYTES))) {
      byte[] first = in.readNBytes(magic.length);
      if (file.isGrowing() && first.length < magic.length) {
        // The writer was stopped, or the disk was full, when the file was created.
        return complete;
      }
      if (!Arrays.equals(first, magic)) {
        throw new BackupException(
            storage + "/" + file.name() + " is not a file of changes, or has an unknown format");
      }
      complete = new Extent(file.span().from(), at);
      while (true) {
        Optional<List<KeyValue>> block = next(in, file);
        if (block.isEmpty()) {
          return complete;
        }
        at += BackupBlock.encodedBytes(block.get());
        records.accept(within(file.span(), block.get()));
        KeyValue last = block.get().get(block.get().size() - 1);
        if (ArchiveRecord.isCheckpoint(last)) {
          if (last.modRevision() > file.span().to()) {
            return new Extent(file.span().to(), at);
          }
          complete = new Extent(Math.max(complete.to(), last.modRevision()), at);
        }
      }
    } catch (IOException e) {
      throw new BackupException(
          "cannot read " + storage + "/" + file.name() + ": " + e.getMessage(), e);
    }
  }

  /**
   * Leaves out what is read from another file, and the incomplete revision at the end of a file
   * that grows.
   */
  private static List<KeyValue> within(Timeline.Span span, List<KeyValue> records) {
    return records.stream()
        .filter(record -> BackupRecords.isLease(record)
            || (record.modRevision() <= span.to()
                && (ArchiveRecord.isChange(record)
                    ? record.modRevision() > span.from()
                    : record.modRevision() >= span.from())))
        .toList();
  }

  /**
   * Returns the next block, or nothing at the end and where a crash left an incomplete block in a
   * growing file.
   */
  private Optional<List<KeyValue>> next(DataInputStream in, ChangeFile file) throws IOException {
    try {
      return BlockReader.next(in, file.name(), 0);
    } catch (EOFException | BackupException e) {
      if (file.isGrowing()) {
        return Optional.empty();
      }
      throw new BackupException(storage + "/" + file.name() + " is corrupt: " + e.getMessage(), e);
    }
  }
}
