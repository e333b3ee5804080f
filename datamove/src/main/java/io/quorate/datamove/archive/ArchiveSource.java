package io.quorate.datamove.archive;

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
  private final Optional<AuthImage> auth;
  private final KeyCensus census = new KeyCensus();

  /** Leases that had keys at any time since the base. */
  private final Set<Long> used = new HashSet<>();

  private ArchiveSource(ArchiveView.Part part, Base from, long revision) {
    this.from = from;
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
      this.manifest = manifest(revision);
      this.auth =
          new AuthFiles(part.store().storage()).last(from.revision(), revision).or(base::auth);
    } catch (RuntimeException e) {
      changes.close();
      throw e;
    }
  }

  /** Returns whether a place contains an archive. */
  public static boolean isArchive(FileStorage storage) {
    return ArchiveStore.isArchive(storage);
  }

  /**
   * Opens an archive as of a revision.
   *
   * @param revision 0: the last one
   * @throws BackupException if the archive does not contain the revision; the message names those
   *     that it contains
   */
  public static ArchiveSource at(FileStorage storage, long revision) {
    return at(storage, revision, 0);
  }

  /**
   * Same, in the history of any timeline, which includes its changes after a successor branched
   * off.
   *
   * @param timeline 0: the newest
   * @hidden
   */
  public static ArchiveSource at(FileStorage storage, long revision, int timeline) {
    ArchiveView view = ArchiveView.of(storage, timeline);
    if (view.end() == 0) {
      throw new BackupException(storage + " has no complete base backup yet"
          + (view.newest().number() > TimelineStorage.FIRST
              ? " in timeline " + view.newest().number() + ": choose an earlier --timeline"
              : ""));
    }
    if (revision == 0 && !view.isComplete()) {
      throw new BackupException("the archive has changes after revision " + view.end()
          + " that cannot be restored, since a file or base backup before them is missing: complete the archive, or choose --to-revision from "
          + text(view.restorable()));
    }
    long to = revision > 0 ? revision : view.end();
    ArchiveView.Part part = view.partFor(to)
        .orElseThrow(() -> new BackupException("the archive cannot restore revision " + to
            + "; it has " + text(view.restorable())
            + (view.newest().number() > TimelineStorage.FIRST
                ? ". --timeline selects a cluster before number "
                    + view.newest().number()
                : "")));
    long baseRevision = part.timeline().baseFor(to).orElseThrow();
    Base base = part.bases().stream()
        .filter(each -> each.revision() == baseRevision)
        .findFirst()
        .orElseThrow();
    return new ArchiveSource(part, base, to);
  }

  /**
   * Returns the last archived revision at a time, by the wall clock of the process that wrote the
   * archive.
   *
   * @throws BackupException if the archive starts later, ends earlier, or was not running at that
   *     time
   */
  public static long revisionAt(FileStorage storage, Instant time) {
    return revisionAt(storage, time, 0);
  }

  /**
   * Same, in the history of any timeline.
   *
   * @hidden
   */
  public static long revisionAt(FileStorage storage, Instant time, int timeline) {
    List<TimelineFile> files = files(ArchiveView.of(storage, timeline).parts());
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
    return search.revision();
  }

  /** Returns the last time at which the archive was up to date. */
  static Optional<Instant> lastTime(FileStorage storage) {
    List<TimelineFile> files = files(List.of(ArchiveView.of(storage).newest()));
    LongSummaryStatistics times = new LongSummaryStatistics();
    for (int i = files.size() - 1; i >= 0 && times.getCount() == 0; i--) {
      files.get(i).read(record -> {
        if (ArchiveRecord.isCheckpoint(record)
            && ArchiveRecord.millis(record) != ArchiveRecord.UNKNOWN_TIME) {
          times.accept(ArchiveRecord.millis(record));
        }
      });
    }
    return times.getCount() == 0
        ? Optional.empty()
        : Optional.of(Instant.ofEpochMilli(times.getMax()));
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
      }
    }
    changes.add(due);
  }

  /**
   * Reads everything once: a restore compares the number of keys, and grants the leases that keys
   * name.
   */
  private Manifest manifest(long revision) {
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
        of.takenMillis(),
        census.keys(),
        census.leases(0),
        files);
  }

  @Override
  public Optional<AuthImage> auth() {
    return auth;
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
