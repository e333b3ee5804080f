package io.quorate.datamove.archive;

import io.quorate.datamove.archive.ArchiveCatalog.Archived;
import io.quorate.datamove.storage.FileStorage;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Deletes the archives of namespaces that no longer exist, when they are too old. Thread-safe.
 * Blocks on I/O.
 */
record DroppedArchives(FileStorage storage, Duration keep) {
  /**
   * Deletes folders, and returns the list without the entries that no restore needs. An entry
   * outlasts its folder for as long as {@code default} restores a revision that had the namespace.
   *
   * @param timeline under whose number the list is stored
   */
  ArchiveCatalog prune(ArchiveCatalog catalog, int timeline, long nowMillis) {
    CatalogFiles lists = new CatalogFiles(storage);
    List<Archived> expired = catalog.tenants().stream()
        .filter(one -> one.gone() != null && nowMillis - one.gone().by().millis() > keep.toMillis())
        .toList();
    Set<Integer> earlier = lists.timelines().headSet(timeline);
    FileStorage first = catalog.ofDefault().in(storage);
    // A successor may have continued any of these folders.
    if ((expired.isEmpty() && earlier.isEmpty())
        || !lists.isWrittenBy(new TimelineHistory(first).numbers().last(), catalog)) {
      return catalog;
    }
    expired.forEach(one -> one.in(storage).deleteAll());
    if (IntStream.range(TimelineStorage.FIRST, timeline)
        .allMatch(number -> TimelineStorage.of(first, number).list().isEmpty())) {
      for (int number : earlier) {
        lists.read(number).tenants().stream()
            .filter(one -> !catalog.hasFolder(one.folder()))
            .forEach(one -> one.in(storage).deleteAll());
        lists.delete(number);
      }
    }
    long oldest = ArchiveView.of(first).restorable().stream()
        .mapToLong(Timeline.Span::from)
        .min()
        .orElse(0);
    return catalog.without(expired.stream()
        .filter(one -> Objects.requireNonNull(one.gone()).by().revision() <= oldest)
        .toList());
  }
}
