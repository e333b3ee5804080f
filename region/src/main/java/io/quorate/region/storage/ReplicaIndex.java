package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.format.Head;
import io.quorate.region.storage.format.RegionMeta;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.WriteBatch;

/**
 * The part of the {@link HeadIndex} that belongs to one replica: its stage, and its changes beside
 * the apply thread. Thread-safe.
 */
final class ReplicaIndex {
  /** What the {@link HeadIndexer} has done for all keys of a replica. */
  enum Stage {
    /** Keys may lack their heads. */
    PARTIAL(0),
    /** Every key has its head. */
    COMPLETE(1),
    /** In addition, short newest versions are in place. Reads and writes do not rely on this. */
    CONVERTED(2);

    private final int stored;

    Stage(int stored) {
      this.stored = stored;
    }
  }

  private final SharedStore store;
  private final RegionStore region;

  /** Changed only under the lock of the replica's ownership. */
  private volatile Stage stage;

  private final AtomicLong updates = new AtomicLong();

  ReplicaIndex(SharedStore store, RegionStore region, Stage stage) {
    this.store = store;
    this.region = region;
    this.stage = stage;
  }

  static Stage recorded(SharedStore store, RegionId region) {
    byte[] record = store.database().readMeta(RegionMeta.INDEXED, region);
    if (record == null || !store.database().layout().hasHeads()) {
      return Stage.PARTIAL;
    }
    return RegionMeta.number(record, "stage of heads") == Stage.CONVERTED.stored
        ? Stage.CONVERTED
        : Stage.COMPLETE;
  }

  /** Returns the number of completed writes of heads beside the apply thread. */
  long updates() {
    return updates.get();
  }

  Stage stage() {
    return stage;
  }

  /** Returns whether every key of the replica has its head. */
  boolean isComplete() {
    return stage != Stage.PARTIAL;
  }

  /**
   * Called before the replica gains keys of a lower stage, and after a snapshot. The caller writes
   * the record.
   */
  void setStage(Stage next) {
    stage = next;
  }

  /** Adds the stage of a replica to the batch. */
  static void record(SharedStore store, WriteBatch batch, RegionId region, Stage stage) {
    if (stage == Stage.PARTIAL) {
      store.database().deleteMeta(batch, RegionMeta.INDEXED, region);
    } else {
      store.database().putMeta(batch, RegionMeta.INDEXED, region, RegionMeta.number(stage.stored));
    }
  }

  /** Records a higher stage. Returns false if the replica has changed since the mark. */
  boolean reach(DataMark since, Stage reached) {
    return whileUnchanged(since, () -> {
      try (WriteBatch batch = new WriteBatch()) {
        record(store, batch, region.descriptor().id(), reached);
        store.database().writeReplayable(batch);
      }
      stage = reached;
    });
  }

  /**
   * Removes the heads of keys that were not written after these tombstones.
   *
   * @param tombstones storage keys in {@code data}
   * @return false if the replica has changed since the mark
   */
  boolean removeDeleted(DataMark since, List<byte[]> tombstones) {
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

  /**
   * Makes one write that depends on the stored heads of the keys. Returns false if the replica has
   * changed since the mark.
   */
  boolean update(
      DataMark since,
      HeadIndex index,
      List<Bytes> keys,
      BiConsumer<List<@Nullable Head>, WriteBatchEncoder> decide) {
    // Loads the blocks first, so that apply does not wait for the disk.
    index.getAll(keys);
    return whileUnchanged(since, () -> {
      WriteBatchEncoder records = new WriteBatchEncoder(64 * keys.size());
      decide.accept(index.getAll(keys), records);
      store.database().writeReplayable(records);
      updates.incrementAndGet();
    });
  }

  /**
   * Runs a write while apply makes none, if the replica still has the same range and data as at the
   * mark.
   */
  boolean whileUnchanged(DataMark since, Runnable write) {
    boolean[] written = {false};
    region.whileAlive(() -> {
      synchronized (region.guard().gcLock()) {
        if (since.isCurrent(region)) {
          write.run();
          written[0] = true;
        }
      }
    });
    return written[0];
  }
}
