package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.StoreDatabase;
import java.util.ArrayList;
import java.util.List;

/**
 * The deletions of one pass of garbage collection, written in batches and in their order. Each
 * version must exist and be added once, since it is subtracted from the replica's counters. Writes
 * nothing after the replica has changed. Not thread-safe.
 */
final class Removals {
  /** Maximum number of deletions in one write. */
  static final int BATCH_REMOVALS = 1_000;

  /** Size of the keys from which a write takes no further deletions. */
  private static final int BATCH_BYTES = 512 << 10;

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Removal(byte[] place, int keyBytes, int valueBytes) {}

  private final SharedStore store;
  private final RegionStore region;
  private final DataMark mark;
  private final List<Removal> versions = new ArrayList<>();
  private final List<byte[]> tombstones = new ArrayList<>();
  private long keyBytes;
  private long revision;
  private RegionCounters written = RegionCounters.ZERO;

  Removals(SharedStore store, RegionStore region, DataMark mark) {
    this.store = store;
    this.region = region;
    this.mark = mark;
  }

  /** Called before the removals that the changes up to the revision allow. */
  void reach(long changeRevision) {
    revision = changeRevision;
  }

  /** Removes a version that a later one has replaced. */
  void add(byte[] place, Bytes key, int valueBytes) {
    versions.add(new Removal(place, key.length(), valueBytes));
    keyBytes += place.length;
    writeIfFull();
  }

  /**
   * Removes a tombstone that may be the newest version of its key. All versions under it must have
   * been added.
   */
  void addTombstone(byte[] tombstone) {
    tombstones.add(tombstone);
    keyBytes += tombstone.length;
    writeIfFull();
  }

  private void writeIfFull() {
    if (versions.size() + tombstones.size() >= BATCH_REMOVALS || keyBytes >= BATCH_BYTES) {
      write();
    }
  }

  void write() {
    // The heads go first: without the tombstones, a later pass would not find them.
    if (!tombstones.isEmpty() && region.index().removeDeleted(mark, tombstones)) {
      tombstones.forEach(
          place -> versions.add(new Removal(place, VersionKey.key(place).length(), 0)));
    }
    if (!versions.isEmpty()) {
      synchronized (region.guard().gcLock()) {
        if (mark.isCurrent(region)) {
          writeVersions();
        }
      }
    }
    versions.clear();
    tombstones.clear();
    keyBytes = 0;
  }

  private void writeVersions() {
    StoreDatabase database = store.database();
    WriteBatchEncoder records = new WriteBatchEncoder(64 * (versions.size() + 1));
    long bytes = 0;
    for (Removal version : versions) {
      records.delete(database.dataId(), version.place());
      bytes += RegionCounters.size(version.keyBytes(), version.valueBytes());
      if (database.hasVersionsInPlace()) {
        database.blobs().remove(records, version.place(), version.valueBytes());
      }
    }
    RegionCounters garbage = new RegionCounters(0, 0, versions.size(), bytes);
    region.counting().addRemoved(records, garbage);
    database.writeReplayable(records);
    region.counting().onRemoved(garbage, revision);
    written = written.plus(garbage);
  }

  RegionCounters written() {
    return written;
  }
}
