package io.quorate.region.storage;

import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.storage.column.VersionCursor;
import java.util.ArrayList;
import java.util.List;

/**
 * The deletions of one step of garbage collection, written in batches and in their order. Not
 * thread-safe.
 */
final class Removals {
  /** Maximum number of deletions in one write. */
  static final int BATCH_REMOVALS = 1_000;

  private final SharedStore store;
  private final RegionStore region;
  private final DataMark mark;
  private final List<byte[]> versions = new ArrayList<>();
  private final List<byte[]> tombstones = new ArrayList<>();
  private long written;
  private long measuredBytes;
  private long blobBytes;

  Removals(SharedStore store, RegionStore region, DataMark mark) {
    this.store = store;
    this.region = region;
    this.mark = mark;
  }

  /** Removes a version that a later one has replaced. */
  void add(byte[] version) {
    versions.add(version);
    writeIfFull();
  }

  /** Removes the version that the cursor is on, and counts its size. */
  void add(VersionCursor cursor) {
    long bytes = cursor.recordBytes();
    // The files of heads keep a replaced version too, until their next compaction.
    boolean wasInPlace =
        store.database().hasVersionsInPlace() && bytes <= store.layout().inPlaceBytes();
    measuredBytes += wasInPlace ? 2 * bytes : bytes;
    add(cursor.place());
  }

  /** Returns the space of those removed values whose length is known. */
  long measuredBytes() {
    return Math.max(measuredBytes, blobBytes);
  }

  /**
   * Removes a tombstone that may be the newest version of its key. All versions under it must have
   * been added.
   */
  void addTombstone(byte[] tombstone) {
    tombstones.add(tombstone);
    writeIfFull();
  }

  private void writeIfFull() {
    if (versions.size() + tombstones.size() >= BATCH_REMOVALS) {
      write();
    }
  }

  void write() {
    // If the replica has changed, the tombstones stay for a later pass. Without them it would not
    // find their heads.
    if (!tombstones.isEmpty() && region.index().removeDeleted(mark, tombstones)) {
      versions.addAll(tombstones);
    }
    if (!versions.isEmpty()) {
      WriteBatchEncoder records = new WriteBatchEncoder(64 * versions.size());
      versions.forEach(version -> records.delete(store.database().dataId(), version));
      long freed = store.database().hasVersionsInPlace()
          ? store.database().blobs().remove(records, mark.region().range(), versions)
          : 0;
      store.database().writeReplayable(records);
      region.summary().size().blobsChanged(freed);
      blobBytes += freed;
      written += versions.size();
    }
    versions.clear();
    tombstones.clear();
  }

  long written() {
    return written;
  }
}
