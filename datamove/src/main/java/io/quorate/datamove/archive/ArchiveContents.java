package io.quorate.datamove.archive;

import io.quorate.api.Internal;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.archive.ArchiveCatalog.Archived;
import io.quorate.datamove.backup.CopyContents;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.namespace.NamespaceKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides which namespaces an archive restores at a point, and as of which revision each. No
 * transaction spans namespaces, so at the end of the archive each is restored to its own end. Used
 * once. Blocks on I/O.
 *
 * @hidden
 */
@Internal
public final class ArchiveContents {
  /** Archives that ran until the same stop end closer to each other. */
  private static final Duration LAG_MAX = Duration.ofSeconds(90);

  private final FileStorage storage;
  private final ArchivePoint point;
  private final Map<String, ArchiveView> views = new HashMap<>();

  /** By folder, the ends of the complete archives of the existing namespaces. */
  private final Map<String, Moment> ends = new HashMap<>();

  /** The revision of the point; 0 for the end. */
  private long revision;

  /** The highest revision that the cluster may have had at the point. */
  private long latest;

  private ArchiveContents(FileStorage storage, ArchivePoint point) {
    this.storage = storage;
    this.point = point;
  }

  /**
   * Returns what the archive holds at a point.
   *
   * @throws BackupException if the archive cannot tell the revision or the namespaces of the point
   */
  public static CopyContents at(FileStorage storage, ArchivePoint point) {
    if (point.resumed() && point.revision() == 0) {
      throw new IllegalArgumentException(
          "--resume needs --to-revision with the revision that the first run printed: the archive may have grown");
    }
    return new ArchiveContents(storage, point).find();
  }

  /**
   * Returns why a restore of the end would lack namespaces, by their names. That of {@code default}
   * must be complete.
   */
  static Map<String, String> leftOutAtEnd(FileStorage storage) {
    ArchiveContents contents = new ArchiveContents(storage, ArchivePoint.END);
    Map<String, String> leftOut = new LinkedHashMap<>(contents.find().leftOut());
    try {
      new CatalogFiles(storage)
          .newest()
          .filter(ArchiveCatalog::hasTenants)
          .ifPresent(catalog -> contents.revisionOf(catalog.ofDefault()));
    } catch (BackupException e) {
      leftOut.put(NamespaceKeys.DEFAULT_NAME, String.valueOf(e.getMessage()));
    }
    return leftOut;
  }

  private CopyContents find() {
    CatalogFiles lists = new CatalogFiles(storage);
    FileStorage first = lists.first();
    ArchiveView view = ArchiveView.of(first, point.timeline());
    Optional<TimeSearch> search = point.time().map(time -> ArchiveSource.search(first, view, time));
    revision = search.map(TimeSearch::revision).orElse(point.revision());
    latest = search.map(TimeSearch::latestRevision).orElse(revision);
    Optional<ArchiveCatalog> catalog = lists.of(
        (revision == 0 ? view.newest() : view.partFor(revision).orElseGet(view::newest)).number());
    Optional<ArchiveCatalog> newest = lists.newest();
    if (catalog.filter(ArchiveCatalog::hasTenants).isPresent()) {
      return withTenants(catalog.get());
    }
    long to = revision > 0 ? revision : ArchiveSource.lastRevision(first, view);
    return new CopyContents(
        catalog.or(() -> newest).stream()
            .map(list -> list.ofDefault().namespace())
            .toList(),
        Map.of(),
        newest.filter(ArchiveCatalog::hasTenants).isPresent(),
        to,
        (name, begun) -> ArchiveSource.at(first, to, point));
  }

  private CopyContents withTenants(ArchiveCatalog catalog) {
    if (point.time().isEmpty() && point.timeline() == 0) {
      catalog.archives().stream().filter(one -> !one.dropped()).forEach(this::findEnd);
    }
    // A resumed restore of the end must not bring back a namespace that was dropped after the last
    // revision.
    boolean toEnd = point.isEnd() || (point.resumed() && revision == lastRevision());
    List<Archived> candidates = catalog.tenants().stream()
        .filter(one -> one.mayHaveExisted(toEnd ? ArchivePoint.END : point, latest))
        // Of two entries with the same name or id, the one that certainly had its name wins.
        .sorted(Comparator.comparing(one -> !one.isNamedBy(point)))
        .toList();
    Map<String, Archived> selected =
        new LinkedHashMap<>(Map.of(NamespaceKeys.DEFAULT_NAME, catalog.ofDefault()));
    Map<Archived, String> lacking = new LinkedHashMap<>();
    for (Archived one : candidates) {
      try {
        if (!isCovered(one, selected.values())) {
          var _ = revisionOf(one);
          selected.put(one.name(), one);
        }
      } catch (BackupException e) {
        // A creation takes no revision, so this one also stands for the state before it.
        if (toEnd || point.time().isPresent() || one.createdRevision() < revision) {
          lacking.put(one, String.valueOf(e.getMessage()));
        }
      }
    }
    Map<String, String> leftOut = new LinkedHashMap<>();
    catalog
        .waiting()
        .forEach(
            name -> leftOut.put(name, "it was still empty or being filled, and has no archive"));
    lacking.forEach((one, why) -> {
      if (!isCovered(one, selected.values())) {
        leftOut.put(
            one.name(),
            why + ". Its folder is " + one.in(storage)
                + ": restore that by itself with --namespace");
      }
    });
    return new CopyContents(
        selected.values().stream().map(Archived::namespace).toList(),
        leftOut,
        true,
        revision > 0
            ? revision
            : Math.max(lastRevision(), view(catalog.ofDefault()).end()),
        (name, begun) -> open(Objects.requireNonNull(selected.get(name)), begun));
  }

  private static boolean isCovered(Archived one, Collection<Archived> selected) {
    return selected.stream()
        .anyMatch(
            other -> other.name().equals(one.name()) || other.namespaceId() == one.namespaceId());
  }

  private void findEnd(Archived one) {
    try {
      ArchiveView view = view(one);
      if (view.isComplete()) {
        ends.put(
            one.folder(),
            new Moment(view.end(), ArchiveSource.lastMillis(one.in(storage), view.newest())));
      }
    } catch (BackupException corrupt) {
      // It is reported if the restore needs it.
      ends.remove(one.folder());
    }
  }

  private long lastRevision() {
    return ends.values().stream().mapToLong(Moment::revision).max().orElse(0);
  }

  private boolean isBehind(Moment end) {
    long lastMillis = ends.values().stream().mapToLong(Moment::millis).max().orElse(0);
    return end.revision() < lastRevision() && end.millis() < lastMillis - LAG_MAX.toMillis();
  }

  /** @param begun the archive may have grown since an earlier run has begun with this revision */
  private ArchiveSource open(Archived one, long begun) {
    boolean continues = point.resumed() && begun > 0 && begun <= revision;
    return ArchiveSource.at(one.in(storage), continues ? begun : revisionOf(one), point);
  }

  /** @throws BackupException if the archive of the namespace cannot restore the point */
  private long revisionOf(Archived one) {
    FileStorage folder = one.in(storage);
    boolean tenant = one.namespaceId() != NamespaceKeys.DEFAULT;
    if (tenant && point.timeline() != 0) {
      throw new BackupException("--timeline applies to one folder, and each numbers its own");
    }
    ArchiveView view = view(one);
    Optional<Moment> end = Optional.ofNullable(ends.get(one.folder()));
    if (point.isEnd()) {
      long last = ArchiveSource.lastRevision(folder, view);
      if (end.isEmpty()) {
        // Reports what has kept it from having an end.
        var _ = ArchiveSource.lastMillis(folder, view.newest());
      } else if (isBehind(end.get())) {
        throw new BackupException(
            "the archive of " + one.name() + " ends long before the others, at "
                + Instant.ofEpochMilli(end.get().millis())
                + (tenant
                    ? ""
                    : ": set --to-revision " + last
                        + " to accept the loss of later changes in all namespaces, or restore each with --namespace"));
      }
      return last;
    }
    // A restore of the end prints the last revision of all namespaces.
    boolean toOwnEnd = revision == lastRevision() || (point.resumed() && revision < lastRevision());
    if (toOwnEnd
        && end.filter(own -> own.revision() < revision && !isBehind(own)).isPresent()) {
      return end.get().revision();
    }
    long to = tenant && latest > revision
        ? ArchiveSource.search(folder, view, point.time().orElseThrow()).revision()
        : revision;
    var _ = ArchiveSource.partFor(folder, view, to);
    return to;
  }

  private ArchiveView view(Archived one) {
    return views.computeIfAbsent(
        one.folder(), folder -> ArchiveView.of(one.in(storage), point.timeline()));
  }
}
