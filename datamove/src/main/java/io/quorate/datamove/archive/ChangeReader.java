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
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAccumulator;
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
   * @param corrupt whether a block within this part cannot be read
   */
  record Extent(long to, long bytes, boolean corrupt) {
    Extent(long to, long bytes) {
      this(to, bytes, false);
    }
  }

  /**
   * Why a file cannot be read to the end of its span.
   *
   * @param readable all changes up to this revision were passed on
   */
  record Fault(long readable, String reason) {
    /** @param restorable the last revision that does not need the rest of the file */
    BackupException exception(long restorable) {
      return new BackupException(
          reason + "; take the file from another copy, or choose a --to-revision of at most "
              + restorable);
    }
  }

  /**
   * The outcome of reading blocks until the end of a file or span, or an invalid block.
   *
   * @param at position after the last valid block
   * @param failure empty if no block was invalid
   */
  private record Pass(Extent complete, long at, String failure) {}

  ChangeReader(FileStorage storage) {
    this.storage = storage;
  }

  /**
   * Passes on the changes of a file's span, with its other records, block by block: a revision of
   * any size needs little memory. A file that is missing was completed or merged since it was
   * listed: then its changes are read from the new file.
   */
  void read(ChangeFile file, Consumer<List<KeyValue>> records) {
    tryRead(file, records).ifPresent(fault -> {
      throw fault.exception(fault.readable());
    });
  }

  /** Same as {@link #read}, for a caller that may need only the start of a corrupt file. */
  Optional<Fault> tryRead(ChangeFile file, Consumer<List<KeyValue>> records) {
    ChangeFile source = file;
    InputStream in;
    try {
      in = storage.read(file.name());
    } catch (StorageException.Missing e) {
      if (file.isGrowing() && file.span().from() == file.span().to()) {
        // Its writer has deleted it, since it had no changes.
        return Optional.empty();
      }
      source = storage.list().stream()
          .flatMap(entry -> ChangeFile.complete(entry.name(), entry.bytes()).stream())
          .filter(each -> each.covers(file.span()))
          .findFirst()
          .orElseThrow(() -> e)
          .withSpan(file.span());
      in = storage.read(source.name());
    }
    Pass pass = read(in, source, 0, records);
    long to = pass.complete().to();
    if (to >= file.span().to() && (source.isGrowing() || pass.failure().isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(new Fault(
        to,
        path(source)
            + (pass.failure().isEmpty()
                ? " is truncated: it ends at revision " + to + " instead of "
                    + file.span().to()
                : " is corrupt: " + pass.failure())));
  }

  private String path(ChangeFile file) {
    return TimelineStorage.path(storage, file.name());
  }

  /**
   * Returns how much of a growing file is complete. After a crash, an incomplete block can follow.
   * An invalid block before a valid one is corrupt instead, and the extent includes both.
   */
  Extent extent(ChangeFile growing) {
    ChangeFile all = growing.withSpan(new Timeline.Span(growing.span().from(), Long.MAX_VALUE));
    Pass pass = read(storage.read(all.name()), all, 0, records -> {});
    Extent extent = pass.complete();
    while (!pass.failure().isEmpty()) {
      // Only the size at the listing counts: the writer may since have finished the invalid block.
      OptionalLong next = BlockSearch.first(storage, all.name(), pass.at() + 1, all.bytes());
      if (next.isEmpty()) {
        break;
      }
      LongAccumulator last = new LongAccumulator(Math::max, extent.to());
      pass = read(
          storage.read(all.name()),
          all,
          next.getAsLong(),
          records -> records.forEach(record -> last.accumulate(record.modRevision())));
      extent = new Extent(last.get(), pass.at(), /* corrupt= */ true);
    }
    if (pass.at() == 0
        && all.bytes() >= BackupBlock.magic().length
        && !pass.failure().isEmpty()) {
      throw new BackupException(
          path(all)
              + " is not a file of changes, or has an unknown format: use the version that wrote it, or move it out of the archive");
    }
    return extent;
  }

  /** @param start position of a block; 0 for the whole file */
  private Pass read(
      InputStream raw, ChangeFile file, long start, Consumer<List<KeyValue>> records) {
    byte[] magic = BackupBlock.magic();
    Extent complete = new Extent(file.span().from(), 0);
    long at = start;
    try (DataInputStream in = new DataInputStream(new BufferedInputStream(raw, BUFFER_BYTES))) {
      in.skipNBytes(start);
      if (start == 0) {
        if (!Arrays.equals(in.readNBytes(magic.length), magic)) {
          return new Pass(complete, at, "it is not a file of changes, or has an unknown format");
        }
        at = magic.length;
        complete = new Extent(file.span().from(), at);
      }
      while (true) {
        Optional<List<KeyValue>> block;
        try {
          block = BlockReader.next(in, "a block", 0);
        } catch (EOFException | BackupException e) {
          return new Pass(
              complete, at, Objects.requireNonNullElse(e.getMessage(), "it ends early"));
        }
        if (block.isEmpty()) {
          return new Pass(complete, at, "");
        }
        at += BackupBlock.encodedBytes(block.get());
        records.accept(within(file.span(), block.get()));
        KeyValue last = block.get().get(block.get().size() - 1);
        if (ArchiveRecord.isCheckpoint(last)) {
          if (last.modRevision() > file.span().to()) {
            return new Pass(new Extent(file.span().to(), at), at, "");
          }
          complete = new Extent(Math.max(complete.to(), last.modRevision()), at);
        }
      }
    } catch (IOException e) {
      throw new BackupException("cannot read " + path(file) + ": " + e.getMessage(), e);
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
}
