package io.quorate.region.storage;

import io.quorate.model.RegionId;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.Lineage;
import io.quorate.region.storage.format.RegionMeta;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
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
 * There are two methods. If the change index of this store contains all changes since the last pass, under the region's own
 * id or those of its former regions, only these changes are processed. Otherwise all keys are scanned once. This concerns merged
 * regions, parts of a split whose former region is missing or ahead on this store, and regions of a store that had no GC
 * checkpoints. The scan waits until the safe point has reached the start of the region's own index, so that later passes
 * can use the index. If nothing was written since, the safe point may stop exactly at the last change. Then another scan
 * follows after the next change. Both methods end as soon as the counters show no old version.
 *
 * No step needs the apply thread. A version that was replaced below a safe point stays replaced in every later state of
 * its key, on every replica. But the counters and the GC checkpoint describe one range with its data. So each write is
 * made under a lock of the region, and a pass ends after a split, a merge or a snapshot install. After such an event or a
 * crash, the next pass repeats some steps, which then find nothing to remove.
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
  private final Span span;
  private final Removals removals;
  private final Work work;
  private GcCheckpoint recorded;
  private int steps;
  private boolean over;

  /**
   * What a pass covers.
   *
   * @param collected revision up to which the region is clean at the start
   * @param goal last revision at which every key needs only its newest version
   * @param lastReplacing last revision whose changes make the versions under them removable: the
   *     goal, or the one after it
   */
  record Span(DataMark mark, long collected, long goal, long lastReplacing) {}

  /** One of the two methods. */
  interface Work {
    /** Result of a step after which the method cannot continue. */
    long GIVEN_UP = -1;

    /**
     * Continues the work.
     *
     * @param records approximate number of records to visit
     * @return revision up to which the region is clean; the goal only when everything is done
     */
    long step(int records);

    /** Returns the number of records visited so far. */
    long visited();
  }

  /** @param sources see {@link InheritedChanges#sources} */
  private GcPass(
      SharedStore store,
      RegionStore region,
      DataMark mark,
      long goal,
      GcCheckpoint recorded,
      Optional<List<Lineage.Ancestor>> sources) {
    this.store = store;
    this.region = region;
    this.mark = mark;
    this.recorded = recorded;
    // A write at the safe point is in the database before it is the last revision. Until then,
    // reads at the goal still need the version that it replaces.
    boolean replacesAtSafePoint = store.collectsAtSafePoint() && region.lastRevision() > goal;
    this.span = new Span(mark, recorded.upTo(), goal, replacesAtSafePoint ? goal + 1 : goal);
    this.removals = new Removals(store, region, mark);
    this.work = sources.isPresent()
        ? new ChangeIndexGc(store, region, sources.get(), span, removals)
        : new FullScanGc(store.database(), span, removals);
  }

  /** @param limit may lower the revision up to which the pass collects */
  static Optional<GcPass> of(SharedStore store, RegionStore region, LongUnaryOperator limit) {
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
    GcCheckpoint from = recorded.get();
    long goal = limit.applyAsLong(Math.max(0, now.gcSafePoint() - 1));
    if (goal <= from.upTo()) {
      return Optional.empty();
    }
    Optional<List<Lineage.Ancestor>> sources = InheritedChanges.sources(store, region, from);
    return sources.isPresent() || goal >= from.indexedFrom() - 1
        ? Optional.of(new GcPass(store, region, mark, goal, from, sources))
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
    boolean hasGarbage =
        region.counters().map(known -> known.oldVersions() != 0).orElse(true);
    long upTo = hasGarbage ? work.step(records) : span.goal();
    boolean done = upTo == span.goal();
    steps++;
    boolean trim = done || steps % STEPS_PER_TRIM == 0;
    over = upTo == Work.GIVEN_UP
        || !mark.isCurrent(region)
        || ((trim || upTo > recorded.upTo()) && upTo > 0 && !record(upTo, trim))
        || done;
    return over;
  }

  private boolean record(long upTo, boolean trim) {
    GcCheckpoint next = new GcCheckpoint(Math.max(upTo, recorded.upTo()), recorded.indexedFrom());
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
    return removals.written().versions();
  }

  /** Returns their size, as the {@link RegionCounters} count it. */
  public long removedBytes() {
    return removals.written().bytes();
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
