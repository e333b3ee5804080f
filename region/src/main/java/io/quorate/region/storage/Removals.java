package io.quorate.region.storage;

import io.quorate.raft.storage.WriteBatchEncoder;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksIterator;

/** The deletions of one step of garbage collection, written in batches and in their order. Not thread-safe. */
final class Removals {
  /** Maximum number of deletions in one write. */
  static final int BATCH_REMOVALS = 1_000;

  private final SharedStore store;
  private final ReplicaIndex heads;
  private final RegionStore.Mark mark;
  private final List<byte[]> versions = new ArrayList<>();
  private final List<byte[]> tombstones = new ArrayList<>();
  private long written;
  private long measuredBytes;

  Removals(SharedStore store, ReplicaIndex heads, RegionStore.Mark mark) {
    this.store = store;
    this.heads = heads;
    this.mark = mark;
  }

  /** Removes a version that a later one has replaced. */
  void add(byte[] version) {
    versions.add(version);
    writeIfFull();
  }

  /** Removes the version that the iterator is on, and counts its size. */
  void add(RocksIterator versions) {
    // Returns the whole length, and copies only what fits.
    measuredBytes += versions.value(new byte[1]);
    add(versions.key());
  }

  /** Returns the size of the removed values that were read. */
  long measuredBytes() {
    return measuredBytes;
  }

  /** Removes a tombstone that may be the newest version of its key. All versions under it must have been added. */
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
    if (!tombstones.isEmpty() && heads.removeDeleted(mark, tombstones)) {
      versions.addAll(tombstones);
    }
    if (!versions.isEmpty()) {
      WriteBatchEncoder records = new WriteBatchEncoder(64 * versions.size());
      versions.forEach(version -> records.delete(store.database().dataId(), version));
      store.database().writeReplayable(records);
      written += versions.size();
    }
    versions.clear();
    tombstones.clear();
  }

  long written() {
    return written;
  }
}
