package io.quorate.region.storage;

import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.column.VersionCursor;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Scans all versions of a range once, without their values, and removes those that the GC safe
 * point allows to remove. Owned by a {@link GcPass}.
 */
final class FullScanGc implements GcPass.Work {
  private final StoreDatabase database;
  private final KeyRange range;
  private final long goal;

  /**
   * Last revision whose changes make the versions under them removable: the goal, or the GC safe
   * point.
   */
  private final long lastReplacing;

  private final Supplier<Removals> newRemovals;
  /** Storage key of the last visited version; null before the first one. */
  private byte @Nullable [] at;
  /** Whether a version of the current key at or below the GC safe point was found. */
  private boolean shown;
  /** This version, if it is a tombstone. It is removed after all versions under it. */
  private byte @Nullable [] tombstone;

  private long removed;
  private long removedBytes;
  private long visited;

  FullScanGc(
      StoreDatabase database,
      KeyRange range,
      long goal,
      long lastReplacing,
      Supplier<Removals> newRemovals) {
    this.newRemovals = newRemovals;
    this.database = database;
    this.range = range;
    this.goal = goal;
    this.lastReplacing = lastReplacing;
  }

  @Override
  public OptionalLong step(int records) {
    Removals removals = newRemovals.get();
    try (VersionCursor version = VersionCursor.uncached(database, range)) {
      seek(version);
      int seen = 0;
      while (version.isValid() && seen < records) {
        scan(version, removals);
        seen++;
        version.next();
      }

      boolean done = !version.isValid();
      if (done) {
        removeTombstone(removals);
      }
      removals.write();
      removed += removals.written();
      removedBytes += removals.measuredBytes();
      visited += seen;
      return done ? OptionalLong.empty() : OptionalLong.of(0);
    }
  }

  private void seek(VersionCursor version) {
    byte[] last = at;
    if (last == null) {
      version.start();
      return;
    }
    version.advanceTo(last);
    if (version.isValid() && Arrays.equals(version.place(), last)) {
      version.next();
    }
  }

  private void scan(VersionCursor version, Removals removals) {
    byte[] place = version.place();
    byte[] last = at;
    if (last == null || !VersionKey.sameKey(last, place)) {
      removeTombstone(removals);
      shown = false;
    }
    at = place;
    if (VersionKey.revision(place) > goal) {
      // No read sees what a version at the safe point has replaced.
      shown |= VersionKey.revision(place) == lastReplacing;
      return;
    }
    if (shown) {
      removals.add(version);
    } else {
      shown = true;
      tombstone = VersionKey.isTombstone(place) ? place : null;
    }
  }

  private void removeTombstone(Removals removals) {
    byte[] last = tombstone;
    if (last != null) {
      removals.addTombstone(last);
      tombstone = null;
    }
  }

  @Override
  public long removed() {
    return removed;
  }

  @Override
  public long removedBytes() {
    return removedBytes;
  }

  @Override
  public long visited() {
    return visited;
  }
}
