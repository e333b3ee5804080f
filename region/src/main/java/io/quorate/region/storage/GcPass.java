package io.quorate.region.storage;

import io.quorate.model.RegionId;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.RegionMeta;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Removes old versions from one replica, step by step. Of the versions below the GC safe point,
 * each key keeps only the newest one, and none if that is a tombstone or was replaced at the safe
 * point. Then the index entries of these changes are removed. Versions written exactly at the safe
 * point stay. Not thread-safe.
 */
/*
 * There are two methods. If the change index contains all changes since the last pass under the region's own id, only
 * these changes are processed. Otherwise all keys are scanned once. This concerns regions created by a split, for
 * changes before the split, and regions of a store that had no GC checkpoints. The scan waits until the safe point has
 * reached the start of the region's own index, so that later passes can use the index. If nothing was written since,
 * the safe point may stop exactly at the last change. Then another scan follows after the next change.
 *
 * No step needs the apply thread. A version that was replaced below a safe point stays replaced in every later state of
 * its key, on every replica. So it may be removed at any later time: after a split, after a snapshot install, or when
 * the range belongs to another region. Only the GC checkpoint could then describe the wrong data. It is written under a
 * lock of the region, and only if no such event has happened. After such an event or a crash, the next pass repeats
 * some steps, which then find nothing to remove.
 *
 * A read at or above the safe point finds the newest version at or below its revision, which is never removed, or a
 * tombstone, which is removed after all versions under it. A read below the safe point checks the safe point after
 * reading.
 */
public final class GcPass {

  /**
   * Number of steps after which processed index entries are removed. The rest is removed at the
   * end.
   */
  private static final int STEPS_PER_TRIM = 64;

  private final SharedStore store;
  private final RegionStore region;
  private final DataMark mark;
  /** Last revision at which every key needs only its newest version. */
  private final long goal;

  private final Work work;
  private GcCheckpoint recorded;
  private int steps;
  private boolean over;

  /** One of the two methods. */
  interface Work {
    /**
     * Continues the work.
     *
     * @param records approximate number of records to visit
     * @return revision below the goal up to which the region is clean; empty when everything is
     *     done
     */
    OptionalLong step(int records) throws RocksDBException;

    /** Returns the number of versions removed so far. */
    long removed();

    /** Returns an estimate of the space of their values. */
    long removedBytes();

    /** Returns the number of records visited so far. */
    long visited();
  }

  private GcPass(
      SharedStore store, RegionStore region, DataMark mark, long goal, GcCheckpoint recorded) {
    this.store = store;
    this.region = region;
    this.mark = mark;

    this.recorded = recorded;
    this.goal = goal;
    Supplier<Removals> removals = () -> new Removals(store, region, mark);
    long lastReplacing = store.collectsAtSafePoint() ? goal + 1 : goal;
    this.work = recorded.needsScan()
        ? new FullScanGc(store.database(), mark.region().range(), goal, lastReplacing, removals)
        : new ChangeIndexGc(
            store.database(), mark.region(), recorded.upTo(), goal, lastReplacing, removals);
  }

  /** Returns whether a pass up to the revision would have work. */
  static boolean isDue(Optional<GcCheckpoint> recorded, long goal) {
    return recorded.isEmpty()
        || (goal > recorded.get().upTo()
            && (!recorded.get().needsScan() || goal >= recorded.get().notedFrom() - 1));
  }

  static Optional<GcPass> of(SharedStore store, RegionStore region) {
    long readMark = region.readMark();
    RegionStore.State now = region.state();
    DataMark mark = new DataMark(now.descriptor(), readMark);
    RegionId id = now.descriptor().id();
    Optional<GcCheckpoint> recorded = store.gcCheckpoint(id);
    if (recorded.isEmpty()) {
      // The region comes from a build without GC checkpoints. It is unknown where its earlier
      // changes are indexed, but from now on the index is complete.
      GcCheckpoint unknown = new GcCheckpoint(0, now.position().lastRevision());
      writeCheckpoint(store, region, mark, null, unknown, batch -> {});
      return Optional.empty();
    }
    return now.gcSafePoint() > 0 && isDue(recorded, now.gcSafePoint() - 1)
        ? Optional.of(new GcPass(store, region, mark, now.gcSafePoint() - 1, recorded.get()))
        : Optional.empty();
  }

  /**
   * Continues the pass.
   *
   * @param records approximate number of records to visit
   * @return whether the pass has ended, successfully or not
   */
  public boolean step(int records) {
    if (over) {
      return true;
    }
    try {
      OptionalLong reached = work.step(records);
      long upTo = reached.orElse(goal);
      boolean done = reached.isEmpty();
      steps++;
      boolean trim = done || steps % STEPS_PER_TRIM == 0;
      over = done;
      if ((trim || upTo > recorded.upTo()) && upTo > 0 && !record(upTo, trim)) {
        over = true;
      }
      return over;
    } catch (RocksDBException e) {
      throw store.database().readFailed("removing old versions of " + mark.region(), e);
    }
  }

  private boolean record(long upTo, boolean trim) {
    GcCheckpoint next = new GcCheckpoint(Math.max(upTo, recorded.upTo()), recorded.notedFrom());
    RegionId id = mark.region().id();
    boolean written = writeCheckpoint(store, region, mark, recorded, next, batch -> {
      if (trim) {
        trim(batch, id, next.upTo());
      }
    });
    recorded = next;
    return written;
  }

  /**
   * Writes the GC checkpoint.
   *
   * @param from checkpoint at the start of the pass; null if there was none
   * @param more adds records that belong to the same write
   * @return false if the region has changed since the mark; nothing is written in this case
   */
  private static boolean writeCheckpoint(
      SharedStore store,
      RegionStore region,
      DataMark mark,
      @Nullable GcCheckpoint from,
      GcCheckpoint to,
      Consumer<WriteBatch> more) {
    RegionId id = mark.region().id();
    synchronized (region.guard().gcLock()) {
      if (!mark.isCurrent(region) || !Objects.equals(store.gcCheckpoint(id).orElse(null), from)) {
        return false;
      }
      try (WriteBatch batch = new WriteBatch()) {
        more.accept(batch);
        store.database().putMeta(batch, RegionMeta.GC_CHECKPOINT, id, to.encode());
        store.database().writeReplayable(batch);
      }
      return true;
    }
  }

  /** Removes the index entries of changes up to the revision. */
  private void trim(WriteBatch batch, RegionId id, long upTo) {
    byte[] lower = ChangeRecord.key(id, 0, 0);
    byte[] upper = ChangeRecord.key(id, upTo + 1, 0);
    try {
      // Do not delete whole files: a snapshot that is being written may still need them.
      batch.deleteRange(store.database().family(StoreDatabase.CHANGES), lower, upper);
    } catch (RocksDBException e) {
      throw store.database().readFailed("removing the change index of region " + id, e);
    }
  }

  /** Returns the number of versions removed so far. */
  public long removed() {
    return work.removed();
  }

  /** Returns an estimate of the space of their values. It covers deleted keys and blob files. */
  public long removedBytes() {
    return work.removedBytes();
  }

  /** Returns the number of records visited so far. */
  public long looked() {
    return work.visited();
  }

  /**
   * Estimates how many removed versions still occupy space in the region's files, because RocksDB
   * has not compacted them yet. Reads only metadata.
   */
  public long removedInFiles() {
    return store.database().removals(mark.region().range());
  }
}
