package io.quorate.datamove.archive;

import io.quorate.client.backup.BackupException;
import io.quorate.datamove.archive.ArchiveStore.Base;
import io.quorate.datamove.backup.BackupCheck;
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
   * @param complete whether the last archived change can be restored; otherwise a file or base
   *     backup is missing
   */
  public record Result(List<Range> restorable, int bases, long changes, boolean complete) {}

  /** A range of revisions, both ends included. */
  public record Range(long from, long to) {}

  /** Throws {@link BackupException} at the first corrupt file. */
  public static Result run(FileStorage storage) {
    ArchiveStore store = new ArchiveStore(storage);
    List<Base> bases = store.bases();
    for (Base base : bases) {
      BackupCheck.run(BackupStore.open(base.folder()));
    }
    AuthFiles auth = new AuthFiles(storage);
    auth.revisions().forEach(auth::read);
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
    Timeline timeline = new Timeline(
        bases.stream().map(Base::revision).toList(),
        files.stream().map(ChangeFile::span).toList());
    return new Result(
        timeline.restorable().stream()
            .map(span -> new Range(span.from(), span.to()))
            .toList(),
        bases.size(),
        changes[0],
        !bases.isEmpty() && !timeline.hasLooseEnd());
  }
}
