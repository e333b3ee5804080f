package io.quorate.datamove.archive;

import io.quorate.client.backup.BackupException;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.transfer.CheckedJson;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The lists of the namespaces of an archive. Each cluster writes its own, under the number of its
 * timeline, so a late write of a predecessor changes nothing. An archive of one named namespace has
 * none. Thread-safe. Blocks on I/O.
 */
record CatalogFiles(FileStorage storage) {
  private static final Pattern NAME = Pattern.compile("_archives(?:-(\\d{1,9}))?\\.json");
  private static final Pattern TENANT_FOLDER = Pattern.compile(".+-\\d+(\\.\\d+)?");
  private static final String WAY_ON =
      "; take it from another copy, or restore each folder by itself with --namespace";

  private static String name(int timeline) {
    return timeline == TimelineStorage.FIRST ? "_archives.json" : "_archives-" + timeline + ".json";
  }

  /** Returns the timelines that have a list. */
  NavigableSet<Integer> timelines() {
    return storage.list().stream()
        .map(entry -> NAME.matcher(entry.name()))
        .filter(Matcher::matches)
        .map(
            name -> name.group(1) == null ? TimelineStorage.FIRST : Integer.parseInt(name.group(1)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  Optional<ArchiveCatalog> newest() {
    return before(Integer.MAX_VALUE);
  }

  /** Returns the last list of the timelines before one. */
  Optional<ArchiveCatalog> before(int timeline) {
    return Optional.ofNullable(timelines().lower(timeline)).map(this::read);
  }

  /** Returns the archive of {@code default}, or of the only namespace. */
  FileStorage first() {
    return newest().map(catalog -> catalog.ofDefault().in(storage)).orElse(storage);
  }

  /**
   * Returns the list that applies to a timeline of {@code default}. A cluster keeps its list
   * through a recovery.
   *
   * @throws BackupException if the list is lost
   */
  Optional<ArchiveCatalog> of(int timeline) {
    Optional<ArchiveCatalog> found = before(timeline + 1);
    boolean lost = found.isPresent()
        ? !timelines().contains(timeline) && !isWrittenBy(timeline, found.get())
        : timelines().isEmpty() && hasTenantFolders();
    if (lost) {
      throw new BackupException(
          storage + "/" + name(timeline) + ", the list of its namespaces, is missing" + WAY_ON);
    }
    return found;
  }

  /** Returns whether the cluster of a list writes a timeline. */
  boolean isWrittenBy(int timeline, ArchiveCatalog catalog) {
    return new TimelineHistory(catalog.ofDefault().in(storage))
        .find(timeline).stream().allMatch(record -> record.cluster() == catalog.clusterId());
  }

  private boolean hasTenantFolders() {
    return storage.list().stream()
        .filter(entry ->
            entry.isFolder() && TimelineStorage.timelineOf(entry.name()).isEmpty())
        .anyMatch(entry -> TENANT_FOLDER.matcher(entry.name()).matches()
            && ArchiveStore.isArchive(storage.folder(entry.name())));
  }

  ArchiveCatalog read(int timeline) {
    try {
      ArchiveCatalog catalog = CheckedJson.read(storage, name(timeline), ArchiveCatalog.class);
      if (catalog.archives() == null || catalog.archives().isEmpty()) {
        throw new IOException("it names no namespace");
      }
      return catalog;
    } catch (IOException e) {
      throw new BackupException(
          "cannot read " + name(timeline) + " in " + storage + ": " + e.getMessage() + WAY_ON, e);
    }
  }

  void write(int timeline, ArchiveCatalog catalog) {
    storage.put(name(timeline), CheckedJson.encode(catalog));
    storage.sync();
  }

  void delete(int timeline) {
    storage.delete(MomentFile.ofList(storage, timeline).name());
    storage.delete(name(timeline));
  }
}
