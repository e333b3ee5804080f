package io.quorate.datamove.archive;

import io.quorate.datamove.backup.NamespaceCopies.Listed;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.proto.NamespaceInfo;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The list of the namespaces of an archive. The names of its components are a stored format. Pure.
 *
 * @param archives that of {@code default} is the first
 * @param waiting names of the empty namespaces that release 0.9 did not archive
 */
record ArchiveCatalog(long clusterId, List<Archived> archives, List<String> waiting) {
  /**
   * The folder of {@code default}: the archive itself. Release 0.9 and earlier gave it a folder
   * too.
   */
  static final String ROOT = ".";

  ArchiveCatalog {
    waiting = Objects.requireNonNullElse(waiting, List.of());
  }

  /**
   * An entry of the list. The names of its components are a stored format.
   *
   * @param namespace its latest settings
   * @param dropped whether it no longer has this name
   * @param id absent in a list of release 0.8 or earlier, where the folder ends with it
   * @param named when it got this name. Absent in a list of release 0.9 or earlier
   * @param gone when it lost this name. Absent in those lists too
   */
  record Archived(
      String folder,
      Listed namespace,
      long createdRevision,
      boolean dropped,
      @Nullable Integer id,
      @Nullable Window named,
      @Nullable Window gone) {
    String name() {
      return namespace.name();
    }

    int namespaceId() {
      return id != null ? id : Integer.parseInt(folder.substring(folder.lastIndexOf('-') + 1));
    }

    FileStorage in(FileStorage archive) {
      return folder.equals(ROOT) ? archive : archive.folder(folder);
    }

    boolean isOf(NamespaceInfo info) {
      return namespaceId() == info.getId() && name().equals(info.getName());
    }

    private Archived droppedIn(Window window) {
      Window known = dropped
          ? Objects.requireNonNullElse(gone, new Window(Moment.START, window.by()))
          : window;
      return new Archived(folder, namespace, createdRevision, true, id, named, known);
    }

    /**
     * Returns false only if the namespace certainly did not exist at a point. A renamed or replaced
     * one may count under both entries.
     *
     * @param latest the highest revision that the cluster may have had at the point
     */
    boolean mayHaveExisted(ArchivePoint point, long latest) {
      if (point.isEnd()) {
        return !dropped;
      }
      // A drop takes no revision, so the last revision before it still has the namespace.
      boolean wasGone = gone != null
          && gone.at(point) == Window.Outcome.DONE
          && (point.time().isPresent() || gone.after().revision() < latest);
      return !wasGone
          && (createdRevision < latest || (createdRevision == latest && isNamedBy(point)));
    }

    /** Returns false only if the namespace certainly got its name after a point. */
    boolean isNamedBy(ArchivePoint point) {
      return named == null || named.at(point) != Window.Outcome.NOT_YET;
    }
  }

  Archived ofDefault() {
    return archives.get(0);
  }

  List<Archived> tenants() {
    return archives.stream().skip(1).toList();
  }

  boolean hasTenants() {
    return archives.size() > 1 || !waiting.isEmpty();
  }

  Optional<Archived> find(NamespaceInfo info) {
    return archives.stream().filter(one -> one.isOf(info)).findFirst();
  }

  boolean hasFolder(String folder) {
    return archives.stream().anyMatch(one -> one.folder().equals(folder));
  }

  /**
   * Returns the list after another listing of the cluster.
   *
   * @param window contains this listing and the one before
   * @param newFolder chooses the folder of a namespace that has none yet
   */
  ArchiveCatalog with(
      List<NamespaceInfo> existing, Window window, Function<NamespaceInfo, String> newFolder) {
    Map<String, Archived> next = new LinkedHashMap<>();
    archives.forEach(old -> next.put(old.folder(), old.droppedIn(window)));
    for (NamespaceInfo info : existing) {
      Optional<Archived> old = find(info);
      String folder = old.map(Archived::folder).orElseGet(() -> newFolder.apply(info));
      next.put(
          folder,
          new Archived(
              folder,
              Listed.of(info),
              info.getCreatedRevision(),
              false,
              info.getId(),
              old.isPresent() ? old.get().named() : window,
              null));
    }
    return new ArchiveCatalog(clusterId, List.copyOf(next.values()), List.of());
  }

  ArchiveCatalog without(Collection<Archived> removed) {
    return new ArchiveCatalog(
        clusterId, archives.stream().filter(one -> !removed.contains(one)).toList(), waiting);
  }
}
