package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.format.Head;
import io.quorate.region.storage.format.RegionMeta;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.WriteBatch;

/**
 * The part of the {@link HeadIndex} that belongs to one replica: whether it is complete, and its changes beside the apply
 * thread. Thread-safe.
 */
final class ReplicaIndex {
  private final SharedStore store;
  private final RegionStore region;

  /** Changed only under the lock of the replica's ownership. */
  private volatile boolean complete;

  ReplicaIndex(SharedStore store, RegionStore region, boolean complete) {
    this.store = store;
    this.region = region;
    this.complete = complete;
  }

  static boolean isRecorded(SharedStore store, RegionId region) {
    return store.database().heads() != null
        && store.database().readMeta(RegionMeta.INDEXED, region) != null;
  }

  /** Returns whether every key of the replica has its head. */
  boolean isComplete() {
    return complete;
  }

  /** Called before the replica gains keys without heads. The caller deletes the record. */
  void invalidate() {
    complete = false;
  }

  /** Adds the record of a complete index to the batch of a new replica. */
  static void record(SharedStore store, WriteBatch batch, RegionId region) {
    store.database().putMeta(batch, RegionMeta.INDEXED, region, RegionMeta.number(1));
  }

  /** Records that the index is complete. Returns false if the replica has changed since the mark. */
  boolean complete(RegionStore.Mark since) {
    return whileUnchanged(since, () -> {
      try (WriteBatch batch = new WriteBatch()) {
        record(store, batch, region.descriptor().id());
        store.database().writeReplayable(batch);
      }
      complete = true;
    });
  }

  /** Adds the heads of versions whose keys have none. Returns false if the replica has changed since the mark. */
  boolean addMissing(RegionStore.Mark since, HeadIndex index, List<Bytes> keys, List<Head> heads) {
    return update(since, index, keys, (stored, batch) -> {
      for (int i = 0; i < keys.size(); i++) {
        if (stored.get(i) == null) {
          index.put(batch, keys.get(i), heads.get(i));
        }
      }
    });
  }

  /**
   * Removes the heads of keys that were not written after these tombstones.
   *
   * @param tombstones storage keys in {@code data}
   * @return false if the replica has changed since the mark
   */
  boolean removeDeleted(RegionStore.Mark since, List<byte[]> tombstones) {
    HeadIndex index = store.database().heads();
    if (index == null) {
      return true;
    }
    List<Bytes> keys = tombstones.stream().map(VersionKey::key).toList();
    return update(since, index, keys, (stored, batch) -> {
      for (int i = 0; i < keys.size(); i++) {
        Head head = stored.get(i);
        if (head != null
            && !head.version().isLive()
            && head.version().modRevision() == VersionKey.revision(tombstones.get(i))) {
          index.delete(batch, keys.get(i));
        }
      }
    });
  }

  private boolean update(
      RegionStore.Mark since,
      HeadIndex index,
      List<Bytes> keys,
      BiConsumer<List<@Nullable Head>, WriteBatchEncoder> decide) {
    // Loads the blocks first, so that apply does not wait for the disk.
    var unused = index.getAll(keys);
    return whileUnchanged(since, () -> {
      WriteBatchEncoder records = new WriteBatchEncoder(64 * keys.size());
      decide.accept(index.getAll(keys), records);
      store.database().writeReplayable(records);
    });
  }

  /** Runs a write while apply makes none, if the replica still has the same range and data as at the mark. */
  boolean whileUnchanged(RegionStore.Mark since, Runnable write) {
    boolean[] written = {false};
    region.whileAlive(() -> {
      synchronized (region.gcLock()) {
        if (region.isUnchanged(since)) {
          write.run();
          written[0] = true;
        }
      }
    });
    return written[0];
  }
}
