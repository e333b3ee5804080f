package io.quorate.datamove.archive;

import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.archive.ArchiveStore.Base;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.BackupStore;
import io.quorate.datamove.backup.Manifest;
import io.quorate.datamove.storage.FileStorage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * An archive as of one revision, in the form of a backup: the keys of the newest base before it, with all changes up to
 * the revision applied. Blocks on I/O.
 */
public final class ArchiveSource implements BackupSource, AutoCloseable {
  private static final String CHANGED_KEYS = "changed keys";

  private final BackupStore base;
  private final LatestChanges changes = new LatestChanges();
  private final Manifest manifest;

  private ArchiveSource(ArchiveStore store, Base from, List<ChangeFile> files, long revision) {
    this.base = BackupStore.open(from.folder());
    try {
      Map<Long, Long> leases = new TreeMap<>(Long::compareUnsigned);
      from.manifest().leases().forEach(lease -> leases.put(lease.id(), lease.ttlSeconds()));
      for (ChangeFile file : files) {
        if (file.span().to() > from.revision() && file.span().from() < revision) {
          store.reader().read(file, records -> apply(records, from.revision(), revision, leases));
        }
      }
      this.manifest = manifest(from.manifest(), revision, leases);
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
   * @throws BackupException if the archive does not contain the revision; the message names those that it contains
   */
  public static ArchiveSource at(FileStorage storage, long revision) {
    ArchiveStore store = new ArchiveStore(storage);
    List<Base> bases = store.bases();
    List<ChangeFile> files = store.readableChanges();
    Timeline timeline = new Timeline(
        bases.stream().map(Base::revision).toList(),
        files.stream().map(ChangeFile::span).toList());
    List<Timeline.Span> restorable = timeline.restorable();
    if (restorable.isEmpty()) {
      throw new BackupException(storage + " has no complete base backup yet");
    }
    long to = revision > 0 ? revision : restorable.get(restorable.size() - 1).to();
    long baseRevision = timeline
        .baseFor(to)
        .orElseThrow(() -> new BackupException(
            "the archive cannot restore revision " + to + "; it has " + text(restorable)));
    Base base = bases.stream()
        .filter(each -> each.revision() == baseRevision)
        .findFirst()
        .orElseThrow();
    return new ArchiveSource(store, base, files, to);
  }

  /**
   * Returns the last archived revision at a time, by the wall clock of the process that wrote the archive.
   *
   * @throws BackupException if the archive starts later
   */
  public static long revisionAt(FileStorage storage, Instant time) {
    ArchiveStore store = new ArchiveStore(storage);
    long[] found = {0};
    for (Base base : store.bases()) {
      if (base.manifest().takenMillis() <= time.toEpochMilli()) {
        found[0] = Math.max(found[0], base.revision());
      }
    }
    // The last file that was started before the time has the revision.
    List<ChangeFile> files = store.readableChanges();
    for (int i = files.size() - 1; i >= 0 && files.get(i).span().to() > found[0]; i--) {
      store.reader().read(files.get(i), records -> {
        KeyValue checkpoint = records.get(records.size() - 1);
        if (ArchiveRecord.millis(checkpoint) <= time.toEpochMilli()) {
          found[0] = Math.max(found[0], checkpoint.modRevision());
        }
      });
    }
    if (found[0] == 0) {
      throw new BackupException("the archive starts after " + time);
    }
    return found[0];
  }

  static String text(List<Timeline.Span> spans) {
    return spans.stream()
        .map(span -> "revisions " + span.from() + " to " + span.to())
        .collect(Collectors.joining(", "));
  }

  private void apply(List<KeyValue> records, long above, long revision, Map<Long, Long> leases) {
    List<KeyValue> due = new ArrayList<>();
    for (KeyValue record : records) {
      if (ArchiveRecord.isLease(record)) {
        leases.merge(record.lease(), ArchiveRecord.ttlSeconds(record), Math::max);
      } else if (ArchiveRecord.isChange(record)
          && record.modRevision() > above
          && record.modRevision() <= revision) {
        due.add(record);
      }
    }
    changes.add(due);
  }

  /** Reads everything once: a restore compares the number of keys, and grants the leases that keys name. */
  private Manifest manifest(Manifest of, long revision, Map<Long, Long> leases) {
    List<Manifest.BackupFile> files = new ArrayList<>();
    Set<Long> named = new HashSet<>();
    long[] keys = {0, 0};
    for (Manifest.BackupFile file : of.files()) {
      keys[1] = 0;
      base.read(file, kvs -> count(changes.unchanged(kvs), keys, named));
      files.add(new Manifest.BackupFile(
          file.name(), file.kind(), keys[1], file.bytes(), file.checksum()));
    }
    keys[1] = 0;
    changes.puts(kvs -> count(kvs, keys, named));
    files.add(new Manifest.BackupFile(CHANGED_KEYS, Manifest.BackupFile.KEYS, keys[1], 0, 0));
    return new Manifest(
        Manifest.FORMAT,
        of.clusterId(),
        revision,
        of.takenMillis(),
        keys[0],
        named.stream()
            .map(id -> new Manifest.BackupLease(id, leases.getOrDefault(id, 0L)))
            .toList(),
        files);
  }

  private static void count(List<KeyValue> kvs, long[] keys, Set<Long> named) {
    keys[0] += kvs.size();
    keys[1] += kvs.size();
    kvs.stream().map(KeyValue::lease).filter(lease -> lease != 0).forEach(named::add);
  }

  @Override
  public Manifest manifest() {
    return manifest;
  }

  @Override
  public void verify(Manifest.BackupFile file) {
    // Changed keys come from blocks whose checksums were verified when they were read.
    if (!file.name().equals(CHANGED_KEYS)) {
      base.verify(file);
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
