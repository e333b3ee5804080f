package io.quorate.datamove.archive;

import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.archive.ArchiveCatalog.Archived;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.FileStorage.WriterLock;
import io.quorate.datamove.storage.LockLostException;
import io.quorate.datamove.storage.StorageException;
import io.quorate.datamove.transfer.EachNamespace;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.datamove.transfer.Retries;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.NamespaceInfo;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Runs the archive of a whole cluster: that of {@code default} in the archive itself, that of each
 * tenant in a folder, and their list. Used once. Blocks.
 */
final class NamespaceArchives {
  private static final String LOCK = "_archives.lock";
  private static final Duration PRUNE_EVERY_MAX = Duration.ofHours(1);

  private final QuorateClient operator;
  private final ArchiveLoop.Settings settings;
  private final ProgressListener listener;
  private final FileStorage storage;
  private final CatalogFiles lists;

  /** By folder, the revision up to which each existing tenant can be restored. */
  private final Map<String, Long> restorable = new ConcurrentHashMap<>();

  private volatile ArchiveCatalog current = new ArchiveCatalog(0, List.of(), List.of());

  /** The stored list has all namespaces that were created before this revision. */
  private volatile long listedRevision;

  NamespaceArchives(
      QuorateClient operator, ArchiveLoop.Settings settings, ProgressListener listener) {
    this.operator = operator;
    this.settings = settings;
    this.listener = listener;
    this.storage = settings.storage();
    this.lists = new CatalogFiles(storage);
  }

  /** @param takeOver see {@link io.quorate.datamove.Archive#takeOverTimeline} */
  void run(int takeOver) throws InterruptedException {
    ArchivedCluster cluster =
        new Retries(listener::onLine).call(() -> ArchivedCluster.of(operator));
    int timeline = new TimelineHistory(lists.first()).enter(cluster, takeOver);
    try (WriterLock lock = TimelineStorage.of(storage, timeline).lock(LOCK)) {
      EachNamespace.includingEmpty(operator, listener::onLine, this::archive)
          .run(new ListWriter(cluster, timeline, lock)::onListed);
    }
  }

  private void archive(NamespaceInfo info, QuorateClient client, Consumer<String> lines)
      throws InterruptedException {
    Archived entry = current.find(info).orElseThrow();
    if (info.getId() == NamespaceKeys.DEFAULT) {
      new NamespaceArchive(
              client,
              entry.in(storage),
              settings,
              listener,
              new ArchiveRole.First(this::othersRevision))
          .run(0);
    } else {
      ArchiveRole role = new ArchiveRole.Tenant(revision ->
          restorable.replace(entry.folder(), Math.max(revision, beforeCreation(entry))));
      new NamespaceArchive(
              client, entry.in(storage), settings, ProgressListener.ofLines(lines), role)
          .run(0);
    }
  }

  private static long beforeCreation(Archived tenant) {
    return Math.max(0, tenant.createdRevision() - 1);
  }

  private long othersRevision() {
    // In this order: a tenant is in the map before the list has it.
    long listed = listedRevision;
    return restorable.values().stream().reduce(listed, Math::min);
  }

  /** Keeps the list up to date. Used by the thread that lists the namespaces. */
  private final class ListWriter {
    private final ArchivedCluster cluster;
    private final int timeline;
    private final WriterLock lock;
    private final Optional<ArchiveCatalog> earlier;
    private final MomentFile time;
    private final Confirmation due = new Confirmation();
    private Optional<ArchiveCatalog> stored;
    private long prunedNanos = System.nanoTime();

    /** The moments before the previous listing, and before the current one. */
    private Moment beforePrevious;

    private Moment beforeCurrent;

    ListWriter(ArchivedCluster cluster, int timeline, WriterLock lock) {
      this.cluster = cluster;
      this.timeline = timeline;
      this.lock = lock;
      this.earlier = lists.before(timeline);
      this.time = MomentFile.ofList(storage, timeline);
      this.stored = lists.timelines().contains(timeline)
          ? Optional.of(lists.read(timeline))
          : Optional.empty();
      this.beforePrevious = time.read().orElse(Moment.START);
      this.beforeCurrent =
          Moment.now(operator.placement().oracle().current().join().revision());
      // After a recovery, the same cluster continues all of its archives.
      List<Archived> own = stored
          .or(() -> earlier.filter(before -> before.clusterId() == cluster.cluster()))
          .map(ArchiveCatalog::archives)
          .orElse(List.of());
      current = new ArchiveCatalog(cluster.cluster(), own, List.of());
    }

    void onListed(EachNamespace.Listing listing) {
      Moment now = Moment.now(listing.revision());
      try {
        current = current.with(listing.covered(), new Window(beforePrevious, now), this::newFolder);
        beforePrevious = beforeCurrent;
        Map<String, Long> tenants = current.tenants().stream()
            .filter(one -> !one.dropped())
            .collect(Collectors.toMap(Archived::folder, NamespaceArchives::beforeCreation));
        tenants.forEach(restorable::putIfAbsent);
        restorable.keySet().retainAll(tenants.keySet());
        store();
        prune();
      } catch (StorageException e) {
        // Without a first list, a restore would use that of the predecessor.
        if (e instanceof LockLostException || stored.isEmpty()) {
          throw e;
        }
        listener.onLine("writing the list of namespaces failed, retrying: " + e.getMessage());
      }
      beforeCurrent = now;
    }

    private void store() {
      if (!stored.equals(Optional.of(current))) {
        lock.check();
        lists.write(timeline, current);
        stored = Optional.of(current);
      }
      listedRevision = beforeCurrent.revision();
      due.offer(beforeCurrent, System.nanoTime());
      due.confirm(listedRevision, System.nanoTime()).ifPresent(moment -> {
        lock.check();
        time.write(moment);
      });
    }

    private void prune() {
      Duration every = Collections.min(List.of(settings.keep().dividedBy(10), PRUNE_EVERY_MAX));
      if (System.nanoTime() - prunedNanos >= every.toNanos()) {
        prunedNanos = System.nanoTime();
        try {
          current = new DroppedArchives(storage, settings.keep())
              .prune(current, timeline, System.currentTimeMillis());
        } catch (BackupException e) {
          listener.onLine("deleting the files of dropped namespaces failed, and is repeated: "
              + e.getMessage());
        }
      }
    }

    /**
     * A restored namespace continues the archive of its source. Its timeline begins before the list
     * names the folder, so that no restore takes later revisions of the source for its own.
     */
    private String newFolder(NamespaceInfo info) {
      if (info.getId() == NamespaceKeys.DEFAULT) {
        return earlier.map(before -> before.ofDefault().folder()).orElse(ArchiveCatalog.ROOT);
      }
      String label =
          EachNamespace.label(info) + (timeline == TimelineStorage.FIRST ? "" : "." + timeline);
      return earlier.stream()
          .flatMap(catalog -> catalog.tenants().stream())
          .filter(one -> one.name().equals(info.getName()))
          .map(Archived::folder)
          .filter(folder -> !current.hasFolder(folder) && continues(info, folder))
          .findFirst()
          // The folder of a tenant named "base" must not count as a base backup.
          .orElse(TimelineStorage.timelineOf(label).isPresent() ? "_" + label : label);
    }

    private boolean continues(NamespaceInfo info, String folder) {
      try {
        return new TimelineHistory(storage.folder(folder)).takeOverIfRestoredFrom(cluster.in(info));
      } catch (BackupException corrupt) {
        // The files of one tenant must not stop the archives of the others.
        return false;
      }
    }
  }
}
