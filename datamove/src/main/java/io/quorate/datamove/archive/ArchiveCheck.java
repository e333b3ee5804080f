package io.quorate.datamove.archive;

import io.quorate.api.Internal;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.archive.ArchiveCatalog.Archived;
import io.quorate.datamove.archive.ArchiveStore.Base;
import io.quorate.datamove.backup.BackupCheck;
import io.quorate.datamove.backup.BackupStore;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.namespace.NamespaceKeys;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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

  /**
   * The archive of one namespace.
   *
   * @param millis the last time at which it was up to date; 0 if it is unknown
   * @param leftOut why a restore would leave it out, although none of its files is corrupt
   * @hidden
   */
  @Internal
  public record OfNamespace(Result result, long millis, Optional<String> leftOut) {
    public boolean isRestorable() {
      return result.complete() && leftOut.isEmpty();
    }
  }

  /**
   * Checks all namespaces, and returns the content of the first. It is complete only if all are.
   * Throws {@link BackupException} at the first corrupt file.
   */
  public static Result run(FileStorage storage) {
    Collection<OfNamespace> all = each(storage).values();
    Result first = all.iterator().next().result();
    return new Result(
        first.restorable(),
        first.bases(),
        first.changes(),
        all.stream().allMatch(OfNamespace::isRestorable));
  }

  /**
   * Same, with the result of each namespace that exists, by its name. The only one of an archive
   * counts as {@code default}.
   *
   * @hidden
   */
  public static Map<String, OfNamespace> each(FileStorage storage) {
    CatalogFiles lists = new CatalogFiles(storage);
    for (int timeline : lists.timelines()) {
      var _ = lists.read(timeline);
      var _ = MomentFile.ofList(storage, timeline).read();
    }
    OfNamespace first = check(lists.first());
    if (first.result().bases() == 0 && ArchiveView.of(lists.first()).lastArchived() == 0) {
      throw new BackupException(storage + " contains no archive");
    }
    Map<String, OfNamespace> all = new LinkedHashMap<>(Map.of(NamespaceKeys.DEFAULT_NAME, first));
    for (Archived one : lists.newest().map(ArchiveCatalog::tenants).orElse(List.of())) {
      OfNamespace tenant = check(one.in(storage));
      if (!one.dropped()) {
        all.put(one.name(), tenant);
      }
    }
    if (first.result().complete()) {
      ArchiveContents.leftOutAtEnd(storage)
          .forEach((name, why) -> all.compute(
              name,
              (same, checked) -> checked == null
                  ? new OfNamespace(new Result(List.of(), 0, 0, false), 0, Optional.of(why))
                  : new OfNamespace(checked.result(), checked.millis(), Optional.of(why))));
    }
    return all;
  }

  private static OfNamespace check(FileStorage storage) {
    ArchiveView view = ArchiveView.of(storage);
    int bases = 0;
    long changes = 0;
    for (ArchiveView.Part part : view.parts()) {
      // The archive needs the record to continue.
      var _ = new TimelineHistory(storage).find(part.number());
      changes += check(part);
      bases += part.bases().size();
    }
    long millis = view.parts().stream()
        .mapToLong(part -> ArchiveSource.lastMillis(storage, part))
        .max()
        .orElse(0);
    Result result = new Result(
        view.restorable().stream()
            .map(span -> new Range(span.from(), span.to()))
            .toList(),
        bases,
        changes,
        view.isComplete());
    return new OfNamespace(result, millis, Optional.empty());
  }

  /** Returns the number of changes. */
  private static long check(ArchiveView.Part part) {
    for (Base base : part.bases()) {
      base.read(() -> BackupCheck.run(BackupStore.open(base.folder())));
    }
    AuthFiles auth = new AuthFiles(part.store().storage());
    auth.list().stream().filter(file -> file.revision() <= part.end()).forEach(auth::read);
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
