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
    ArchiveView view = ArchiveView.of(storage);
    int bases = 0;
    long changes = 0;
    for (ArchiveView.Part part : view.parts()) {
      // The archive needs the record to continue.
      var unused = new TimelineHistory(storage).find(part.number());
      changes += check(part);
      bases += part.bases().size();
    }
    if (bases == 0 && view.parts().stream().allMatch(part -> part.files().isEmpty())) {
      throw new BackupException(storage + " contains no archive");
    }
    return new Result(
        view.restorable().stream()
            .map(span -> new Range(span.from(), span.to()))
            .toList(),
        bases,
        changes,
        view.isComplete());
  }

  /** Returns the number of changes. */
  private static long check(ArchiveView.Part part) {
    for (Base base : part.bases()) {
      base.read(() -> BackupCheck.run(BackupStore.open(base.folder())));
    }
    AuthFiles auth = new AuthFiles(part.store().storage());
    auth.revisions().headSet(part.end(), true).forEach(auth::read);
    long[] changes = {0};
    for (ChangeFile file : part.files()) {
      part.store()
          .reader()
          .read(
              file,
              records ->
                  changes[0] += records.stream().filter(ArchiveRecord::isChange).count());
    }
    return changes[0];
  }
}
