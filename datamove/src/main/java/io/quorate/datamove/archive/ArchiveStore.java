package io.quorate.datamove.archive;

import io.quorate.client.backup.BackupException;
import io.quorate.datamove.backup.BackupIndex;
import io.quorate.datamove.backup.BackupStore;
import io.quorate.datamove.backup.Manifest;
import io.quorate.datamove.storage.AppendableStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.FileStorage.Entry;
import io.quorate.datamove.storage.StorageException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files of one timeline of an archive. Base backups are in {@code base-N}. Changes are in files
 * named by {@link ChangeFile}. Thread-safe. Blocks on I/O.
 */
final class ArchiveStore {
  private static final Pattern BASE = Pattern.compile("base-(\\d+)");

  /** Attempts to list an archive whose files are completed meanwhile. */
  private static final int TRIES = 10;

  private final FileStorage storage;
  private final ChangeReader reader;

  /** A complete base backup. */
  record Base(FileStorage folder, long number, Manifest manifest) {
    long revision() {
      return manifest.revision();
    }

    /** Runs a step that reads its files, and says how to do without them if they are corrupt. */
    void read(Runnable step) {
      try {
        step.run();
      } catch (BackupException e) {
        throw corrupt(folder, e);
      }
    }
  }

  ArchiveStore(FileStorage storage) {
    this.storage = storage;
    this.reader = new ChangeReader(storage);
  }

  /** Returns whether a place contains an archive. */
  static boolean isArchive(FileStorage storage) {
    return storage.list().stream()
        .anyMatch(entry -> entry.isFolder() && BASE.matcher(entry.name()).matches());
  }

  FileStorage storage() {
    return storage;
  }

  ChangeReader reader() {
    return reader;
  }

  private List<Long> baseNumbers() {
    return storage.list().stream()
        .filter(Entry::isFolder)
        .map(entry -> BASE.matcher(entry.name()))
        .filter(Matcher::matches)
        .map(name -> Long.parseLong(name.group(1)))
        .sorted()
        .toList();
  }

  /** Returns the complete base backups, oldest first. */
  List<Base> bases() {
    List<Base> bases = new ArrayList<>();
    for (long number : baseNumbers()) {
      FileStorage folder = storage.folder("base-" + number);
      try {
        BackupStore.open(folder)
            .findManifest()
            .ifPresent(manifest -> bases.add(new Base(folder, number, manifest)));
      } catch (BackupException e) {
        throw corrupt(folder, e);
      }
    }
    return bases;
  }

  /**
   * Returns what the newest base backup records of its namespace; empty if an earlier release has
   * written it.
   */
  Optional<BackupIndex> newestIndex() {
    return bases().stream().reduce((older, newer) -> newer).flatMap(base -> {
      try {
        return BackupStore.open(base.folder()).index();
      } catch (BackupException e) {
        throw corrupt(base.folder(), e);
      }
    });
  }

  private static BackupException corrupt(FileStorage base, BackupException cause) {
    return new BackupException(
        cause.getMessage() + ". To use the other base backups, move " + base
            + " out of the archive",
        cause);
  }

  /** Deletes base backups that were interrupted. */
  void deleteIncompleteBases() {
    for (long number : baseNumbers()) {
      FileStorage folder = storage.folder("base-" + number);
      if (BackupStore.open(folder).findManifest().isEmpty()) {
        folder.deleteAll();
      }
    }
  }

  /** Returns the place for the next base backup. */
  FileStorage nextBase() {
    List<Long> numbers = baseNumbers();
    return storage.folder("base-" + (numbers.isEmpty() ? 1 : numbers.get(numbers.size() - 1) + 1));
  }

  private List<ChangeFile> files(BiFunction<String, Long, Optional<ChangeFile>> kind) {
    return storage.list().stream()
        .flatMap(entry -> kind.apply(entry.name(), entry.bytes()).stream())
        .sorted(Comparator.comparingLong(file -> file.span().from()))
        .toList();
  }

  /** Returns the complete files of changes, in the order of their revisions. They can overlap. */
  List<ChangeFile> changes() {
    return files(ChangeFile::complete);
  }

  /** Returns what to read to get each archived change once, including the file that grows. */
  List<ChangeFile> readableChanges() {
    for (int tries = 1; ; tries++) {
      // The file that grows first: if it is completed meanwhile, it is missing below or listed
      // again.
      List<ChangeFile> growing = files(ChangeFile::growing);
      List<ChangeFile> files = new ArrayList<>(changes());
      try {
        for (ChangeFile each : growing) {
          files.add(each.withSpan(
              new Timeline.Span(each.span().from(), reader.extent(each).to())));
        }
        return ChangeFile.withoutOverlap(files);
      } catch (StorageException.Missing e) {
        if (tries == TRIES) {
          throw e;
        }
      }
    }
  }

  Timeline timeline() {
    return new Timeline(
        bases().stream().map(Base::revision).toList(),
        readableChanges().stream().map(ChangeFile::span).toList());
  }

  /**
   * Returns whether the file that an earlier process was writing is corrupt before its end. The
   * changes after that place cannot be restored.
   */
  boolean hasCorruptGrowingFile() {
    return files(ChangeFile::growing).stream()
        .anyMatch(file -> reader.extent(file).corrupt());
  }

  /**
   * Completes the file that an earlier process was writing, without an incomplete end.
   *
   * @return the last archived revision; empty in a new archive
   */
  Optional<Long> recover() {
    if (storage instanceof AppendableStorage local) {
      for (ChangeFile growing : files(ChangeFile::growing)) {
        ChangeReader.Extent complete = reader.extent(growing);
        AppendedChanges.complete(local, growing.span().from(), complete.to(), complete.bytes());
      }
    }
    Optional<Long> last =
        changes().stream().map(file -> file.span().to()).max(Comparator.naturalOrder());
    // Without changes since the newest base, there may be no file of changes.
    return last.isPresent()
        ? last
        : bases().stream().map(Base::revision).max(Comparator.naturalOrder());
  }

  /** Starts to write changes after a revision. */
  ChangeWriter write(long from) {
    return storage instanceof AppendableStorage local
        ? new AppendedChanges(local, from)
        : new UploadedChanges(storage, from, System::nanoTime);
  }
}
