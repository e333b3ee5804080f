package io.quorate.datamove.archive;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.auth.AuthImage;
import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupException;
import io.quorate.client.backup.BackupRecords;
import io.quorate.datamove.archive.ArchiveStore.Base;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.BackupStore;
import io.quorate.datamove.backup.KeyCensus;
import io.quorate.datamove.backup.LatestChanges;
import io.quorate.datamove.backup.Manifest;
import io.quorate.datamove.storage.FileStorage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * An archive as of one revision, in the form of a backup: the keys of the newest base before it,
 * with all changes up to the revision applied. Blocks on I/O.
 */
public final class ArchiveSource implements BackupSource {
  private static final String CHANGED_KEYS = "changed keys";

  private final Base from;
  private final BackupStore base;
  private final LatestChanges changes = new LatestChanges();
  private final Manifest manifest;
  private final FileStorage storage;
  private final AuthFiles authFiles;
  private final ArchivePoint point;
  private long millis;

  @GuardedBy("this")
  private Optional<AuthImage> auth = Optional.empty();

  private final KeyCensus census = new KeyCensus();

  /** Leases that had keys at any time since the base. */
  private final Set<Long> used = new HashSet<>();

  private ArchiveSource(
      FileStorage storage, ArchiveView.Part part, Base from, long revision, ArchivePoint point) {
    this.storage = storage;
    this.point = point;
    this.authFiles = new AuthFiles(part.store().storage());
    this.from = from;
    this.millis = from.manifest().takenMillis();
    this.base = BackupStore.open(from.folder());
    try {
      from.manifest().leases().forEach(lease -> census.addLease(lease.id(), lease.ttlSeconds()));
      for (ChangeFile file : part.files()) {
        if (Math.min(file.span().to(), revision) > Math.max(file.span().from(), from.revision())) {
          part.store()
              .reader()
              .tryRead(file, records -> apply(records, from.revision(), revision))
              .filter(fault -> fault.readable() < Math.min(file.span().to(), revision))
              .ifPresent(fault -> {
                throw fault.exception(Math.max(fault.readable(), from.revision()));
              });
        }
      }
      if (point.isEnd()) {
        millis = Math.max(millis, lastMillis(storage, part));
      }
      this.manifest = manifest(revision, point.time().map(Instant::toEpochMilli).orElse(millis));
    } catch (RuntimeException e) {
      changes.close();
      throw e;
    }
  }

  /** Returns whether a place contains an archive. */
  public static boolean isArchive(FileStorage storage) {
    return ArchiveStore.isArchive(storage)
        || !new CatalogFiles(storage).timelines().isEmpty();
  }

  /**
   * Opens an archive as of a revision. Of a whole cluster, it has the namespace {@code default}.
   *
   * @param revision 0: the last one
   * @throws BackupException if the archive does not contain the revision; the message names those
   *     that it contains
   */
  public static ArchiveSource at(FileStorage storage, long revision) {
    ArchivePoint point = new ArchivePoint(revision, Optional.empty(), 0, false);
    return at(
        storage, revision > 0 ? revision : lastRevision(storage, ArchiveView.of(storage)), point);
  }

  /** Returns the end of an archive, and throws {@link BackupException} if it cannot be restored. */
  static long lastRevision(FileStorage storage, ArchiveView view) {
    requireBase(storage, view);
    if (!view.isComplete()) {
      throw new BackupException("the archive has changes after revision " + view.end()
          + " that cannot be restored, since a file or base backup before them is missing: complete the archive, or choose --to-revision from "
          + text(view.restorable()));
    }
    return view.end();
  }

  private static void requireBase(FileStorage storage, ArchiveView view) {
    if (view.end() == 0) {
      throw new BackupException(storage + " has no complete base backup yet"
          + (view.newest().number() > TimelineStorage.FIRST
              ? " in timeline " + view.newest().number() + ": choose an earlier --timeline"
              : ""));
    }
  }

  /**
   * Returns the part that restores a revision, and throws {@link BackupException} if there is none.
   */
  static ArchiveView.Part partFor(FileStorage storage, ArchiveView view, long to) {
    requireBase(storage, view);
    return view.partFor(to)
        .orElseThrow(() -> new BackupException("the archive cannot restore revision " + to
            + "; it has " + text(view.restorable())
            + (view.newest().number() > TimelineStorage.FIRST
                ? ". --timeline selects a cluster before number "
                    + view.newest().number()
                : "")));
  }

  /** Opens the keys of a revision, with the users and roles of a point. */
  static ArchiveSource at(FileStorage storage, long to, ArchivePoint point) {
    ArchiveView.Part part = partFor(storage, ArchiveView.of(storage, point.timeline()), to);
    long baseRevision = part.timeline().baseFor(to).orElseThrow();
    Base base = part.bases().stream()
        .filter(each -> each.revision() == baseRevision)
        .findFirst()
        .orElseThrow();
    return new ArchiveSource(storage, part, base, to, point);
  }

  /**
   * Returns the last archived revision at a time, by the wall clock of the process that wrote the
   * archive.
   *
   * @throws BackupException if the archive starts later, ends earlier, or was not running at that
   *     time
   */
  public static long revisionAt(FileStorage storage, Instant time) {
    return search(storage, ArchiveView.of(storage), time).revision();
  }

  static TimeSearch search(FileStorage storage, ArchiveView view, Instant time) {
    List<TimelineFile> files = files(view.parts());
    TimeSearch search = new TimeSearch(time);
    int first = files.size() - 1;
    while (first > 0 && !files.get(first).has(search::isBefore)) {
      first--;
    }
    for (int i = Math.max(0, first); i < files.size() && !search.isDone(); i++) {
      if (i > first && !files.get(i).continues(files.get(i - 1))) {
        search.addGap();
      }
      files.get(i).read(search::add);
    }
    if (!search.isDone()) {
      lastMoment(storage, view.newest())
          .filter(moment -> moment.revision() == view.end())
          .ifPresent(
              moment -> search.add(ArchiveRecord.checkpoint(moment.revision(), moment.millis())));
    }
    return search;
  }

  /** A copy of a running archive may have a later moment than its changes. */
  private static Optional<Moment> lastMoment(FileStorage storage, ArchiveView.Part part) {
    return MomentFile.ofChanges(storage, part.number())
        .read()
        .filter(moment ->
            part.timeline().restorable().stream().anyMatch(span -> moment.revision() <= span.to()));
  }

  /** Returns the last time at which a timeline was up to date; 0 if it never was. */
  static long lastMillis(FileStorage storage, ArchiveView.Part part) {
    List<TimelineFile> files = files(List.of(part));
    LongSummaryStatistics times = new LongSummaryStatistics();
    for (int i = files.size() - 1; i >= 0 && times.getCount() == 0; i--) {
      files.get(i).read(record -> {
        if (ArchiveRecord.isCheckpoint(record)
            && ArchiveRecord.millis(record) != ArchiveRecord.UNKNOWN_TIME) {
          times.accept(ArchiveRecord.millis(record));
        }
      });
    }
    part.bases().forEach(base -> times.accept(base.manifest().takenMillis()));
    lastMoment(storage, part).ifPresent(moment -> times.accept(moment.millis()));
    return Math.max(0, times.getMax());
  }

  private static List<TimelineFile> files(List<ArchiveView.Part> parts) {
    return parts.stream()
        .flatMap(part -> part.files().stream().map(file -> new TimelineFile(part, file)))
        .toList();
  }

  private record TimelineFile(ArchiveView.Part part, ChangeFile file) {
    void read(Consumer<KeyValue> each) {
      part.store().reader().read(file, records -> records.forEach(each));
    }

    boolean has(Predicate<KeyValue> wanted) {
      boolean[] found = {false};
      read(record -> found[0] |= wanted.test(record));
      return found[0];
    }

    boolean continues(TimelineFile before) {
      return part.number() == before.part.number()
          && file.span().from() <= before.file.span().to();
    }
  }

  static String text(List<Timeline.Span> spans) {
    return spans.stream()
        .map(span -> "revisions " + span.from() + " to " + span.to())
        .collect(Collectors.joining(", "));
  }

  private void apply(List<KeyValue> records, long above, long revision) {
    List<KeyValue> due = new ArrayList<>();
    for (KeyValue record : records) {
      if (BackupRecords.isLease(record)) {
        census.addLease(record.lease(), BackupRecords.ttlSeconds(record));
        used.add(record.lease());
      } else if (ArchiveRecord.isChange(record)
          && record.modRevision() > above
          && record.modRevision() <= revision) {
        due.add(record);
        used.add(record.lease());
      } else if (ArchiveRecord.isCheckpoint(record)
          && record.modRevision() <= revision
          && ArchiveRecord.millis(record) != ArchiveRecord.UNKNOWN_TIME) {
        millis = Math.max(millis, ArchiveRecord.millis(record));
      }
    }
    changes.add(due);
  }

  /**
   * Reads everything once: a restore compares the number of keys, and grants the leases that keys
   * name.
   */
  private Manifest manifest(long revision, long takenMillis) {
    Manifest of = from.manifest();
    List<Manifest.BackupFile> files = new ArrayList<>();
    for (Manifest.BackupFile file : of.files()) {
      long before = census.keys();
      from.read(() -> base.read(file, kvs -> {
        kvs.forEach(kv -> used.add(kv.lease()));
        changes.unchanged(kvs).forEach(census::add);
      }));
      files.add(new Manifest.BackupFile(
          file.name(), file.kind(), census.keys() - before, file.bytes(), file.checksum()));
    }
    long unchanged = census.keys();
    changes.puts(kvs -> kvs.forEach(census::add));
    files.add(new Manifest.BackupFile(
        CHANGED_KEYS, Manifest.BackupFile.KEYS, census.keys() - unchanged, 0, 0));
    // A lease that has lost its keys has probably ended. Its owner must not find it alive.
    used.forEach(census::dropLeaseWithoutKeys);
    return new Manifest(
        Manifest.FORMAT,
        of.clusterId(),
        revision,
        takenMillis,
        census.keys(),
        census.leases(0),
        files);
  }

  @Override
  public synchronized Optional<AuthImage> auth() {
    // Read only if they are restored, since the archive may not know them; and only once, since it
    // grows.
    if (auth.isEmpty()) {
      auth = authFiles.at(point, manifest.revision(), base);
    }
    return auth;
  }

  @Override
  public Optional<String> namespace() {
    return base.namespace();
  }

  @Override
  public boolean hasOtherNamespaces() {
    return new CatalogFiles(storage).newest().filter(ArchiveCatalog::hasTenants).isPresent();
  }

  @Override
  public long newestRevision() {
    // By their names, since the files and records of other timelines may be corrupt.
    return new TimelineHistory(storage)
        .numbers().stream()
            .flatMap(number -> TimelineStorage.of(storage, number).list().stream())
            .flatMap(entry ->
                ChangeFile.complete(entry.name(), 0)
                    .or(() -> ChangeFile.growing(entry.name(), 0))
                    .stream())
            .map(file -> file.span().to())
            .reduce(manifest.revision(), Math::max);
  }

  @Override
  public Manifest manifest() {
    return manifest;
  }

  @Override
  public void verify(Manifest.BackupFile file) {
    // Changed keys come from blocks whose checksums were verified when they were read.
    if (!file.name().equals(CHANGED_KEYS)) {
      from.read(() -> base.verify(file));
    }
  }

  @Override
  public void read(Manifest.BackupFile file, Consumer<List<KeyValue>> each) {
    if (file.name().equals(CHANGED_KEYS)) {
      changes.puts(each);
    } else {
      base.read(file, kvs -> each.accept(changes.unchanged(kvs)));
    }
  }

  @Override
  public void close() {
    changes.close();
  }
}
