package io.quorate.region.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.Bytes;
import io.quorate.model.RegionId;
import io.quorate.region.storage.column.RegionColumnRanges.FamilySlice;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.Lineage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Lets the regions that were split off a replica collect their garbage through its change index.
 * The replica removes the entries that it has passed, so it stays behind those regions until they
 * have passed the split. Thread-safe. Blocks briefly on disk I/O.
 */
final class InheritedChanges {

  /** A region that does not advance for this long is left to scan its versions. */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Size of index entries that are read however small the region is. */
  private static final long FEW_BYTES = 1 << 20;

  private final SharedStore store;

  /** Regions that were split off this one, or off one of those, since the store started. */
  private final Set<RegionId> descendants = ConcurrentHashMap.newKeySet();

  /** The revision at which the replica waits; negative if it does not. */
  @GuardedBy("this")
  private long waitsAt = -1;

  @GuardedBy("this")
  private long waitsSince;

  InheritedChanges(SharedStore store) {
    this.store = store;
  }

  void add(RegionId descendant) {
    descendants.add(descendant);
  }

  /** Returns the revision up to which the replica may collect now, at most the goal. */
  synchronized long limit(long goal, long now) {
    long limit = goal;
    for (RegionId id : List.copyOf(descendants)) {
      Optional<GcCheckpoint> needing = store
          .gcCheckpoint(id)
          .filter(GcCheckpoint::needsScan)
          .filter(checkpoint -> store
              .opened(id)
              .flatMap(region -> sources(store, region, checkpoint))
              .isPresent());
      if (needing.isEmpty()) {
        descendants.remove(id);
      } else {
        limit = Math.min(limit, needing.get().upTo());
      }
    }
    if (limit < goal && limit == waitsAt && now - waitsSince > MAX_WAIT_NANOS) {
      descendants.clear();
      limit = goal;
    }
    if (limit != waitsAt) {
      waitsSince = now;
    }
    waitsAt = limit < goal ? limit : -1;
    return limit;
  }

  /** Returns whether the last {@link #limit} was below its goal. */
  synchronized boolean isWaiting() {
    return waitsAt >= 0;
  }

  /**
   * Returns the former regions whose index has the changes that a region must still collect. Empty
   * if its versions must be scanned instead: the index of this store lacks changes, or is larger
   * than the region.
   */
  static Optional<List<Lineage.Ancestor>> sources(
      SharedStore store, RegionStore region, GcCheckpoint own) {
    if (!own.needsScan()) {
      return Optional.of(List.of());
    }
    List<Lineage.Ancestor> needed = store.lineage(region.descriptor().id()).ancestors().stream()
        .filter(ancestor -> ancestor.upTo() > own.upTo())
        .toList();
    long indexedFrom = own.indexedFrom();
    long bytes = 0;
    for (int i = needed.size() - 1; i >= 0; i--) {
      Lineage.Ancestor ancestor = needed.get(i);
      Optional<GcCheckpoint> theirs = checkpointIfComplete(store, ancestor, own.upTo());
      // Each index must end where the next one begins.
      if (theirs.isEmpty()
          || ancestor.upTo() != indexedFrom
          || !store.hasSplitOff(ancestor.region(), region.descriptor().range())) {
        return Optional.empty();
      }
      indexedFrom = theirs.get().indexedFrom();
      bytes += store.database().approximateBytes(entries(ancestor, own.upTo()));
    }
    return indexedFrom <= own.upTo() && bytes <= Math.max(FEW_BYTES, region.approximateBytes())
        ? Optional.of(needed)
        : Optional.empty();
  }

  /** Returns whether the store has all entries of the former regions after the revision. */
  static boolean areComplete(SharedStore store, List<Lineage.Ancestor> sources, long revision) {
    return sources.stream()
        .filter(ancestor -> ancestor.upTo() > revision)
        .allMatch(ancestor -> checkpointIfComplete(store, ancestor, revision).isPresent());
  }

  private static Optional<GcCheckpoint> checkpointIfComplete(
      SharedStore store, Lineage.Ancestor ancestor, long revision) {
    // A merge after the split raises notedFrom, and may lower upTo below the removed entries.
    return store
        .gcCheckpoint(ancestor.region())
        .filter(theirs -> theirs.upTo() <= revision && theirs.indexedFrom() < ancestor.upTo());
  }

  private static FamilySlice entries(Lineage.Ancestor ancestor, long after) {
    return new FamilySlice(
        StoreDatabase.CHANGES,
        Bytes.wrap(ChangeRecord.key(ancestor.region(), after + 1, 0)),
        Bytes.wrap(ChangeRecord.key(ancestor.region(), ancestor.upTo() + 1, 0)));
  }
}
