package io.quorate.datamove.archive;

import io.quorate.client.backup.BackupException;
import io.quorate.datamove.archive.ArchiveStore.Base;
import io.quorate.datamove.backup.BackupStore;
import io.quorate.datamove.storage.FileStorage;
import java.util.List;

/** Reads a whole archive and compares its checksums. Blocks on I/O. */
public final class ArchiveCheck {
  private ArchiveCheck() {}

  /**
   * Content of a correct archive.
   *
   * @param restorable ranges of revisions, both ends included
   * @param bases number of complete base backups
   * @param changes number of archived changes
   */
  public record Result(List<Range> restorable, int bases, long changes) {}

  /** A range of revisions, both ends included. */
  public record Range(long from, long to) {}

  /** Throws {@link BackupException} at the first corrupt file. */
  public static Result run(FileStorage storage) {
    ArchiveStore store = new ArchiveStore(storage);
    List<Base> bases = store.bases();
    for (Base base : bases) {
      BackupStore backup = BackupStore.open(base.folder());
      base.manifest().files().forEach(backup::verify);
    }
    long[] changes = {0};
    List<ChangeFile> files = store.readableChanges();
    for (ChangeFile file : files) {
      store
          .reader()
          .read(
              file,
              records ->
                  changes[0] += records.stream().filter(ArchiveRecord::isChange).count());
    }
    if (bases.isEmpty() && files.isEmpty()) {
      throw new BackupException(storage + " contains no archive");
    }
    return new Result(
        store.timeline().restorable().stream()
            .map(span -> new Range(span.from(), span.to()))
            .toList(),
        bases.size(),
        changes[0]);
  }
}
