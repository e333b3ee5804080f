package io.quorate.region.storage;

import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.column.VersionCursor;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Scans all versions of a range once, without their values, and removes those that the GC safe
 * point allows to remove. Serves regions whose changes are not all in the index of this store.
 * Owned by a {@link GcPass}.
 */
final class FullScanGc implements GcPass.Work {
  private final StoreDatabase database;
  private final GcPass.Span span;
  private final Removals removals;
  /** Storage key of the last visited version; null before the first one. */
  private byte @Nullable [] at;
  /** Whether a version of the current key at or below the GC safe point was found. */
  private boolean shown;
  /** This version, if it is a tombstone. It is removed after all versions under it. */
  private byte @Nullable [] tombstone;

  private long visited;

  FullScanGc(StoreDatabase database, GcPass.Span span, Removals removals) {
    this.database = database;
    this.span = span;
    this.removals = removals;
  }

  @Override
  public long step(int records) {
    removals.reach(span.lastReplacing());
    try (VersionCursor version =
        VersionCursor.uncached(database, span.mark().region().range())) {
      seek(version);
      int seen = 0;
      while (version.isValid() && seen < records) {
        scan(version);
        seen++;
        version.next();
      }

      boolean done = !version.isValid();
      if (done) {
        removeTombstone();
      }
      removals.write();

      visited += seen;
      return done ? span.goal() : span.collected();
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

  private void scan(VersionCursor version) {
    byte[] place = version.place();
    byte[] last = at;
    if (last == null || !VersionKey.sameKey(last, place)) {
      removeTombstone();
      shown = false;
    }
    at = place;
    if (VersionKey.revision(place) > span.goal()) {
      // No read sees what a version at the safe point has replaced.
      shown |= VersionKey.revision(place) == span.lastReplacing();
      return;
    }
    if (shown) {
      removals.add(place, VersionKey.key(place), version.valueBytes());
    } else {
      shown = true;
      tombstone = VersionKey.isTombstone(place) ? place : null;
    }
  }

  private void removeTombstone() {
    byte[] last = tombstone;
    if (last != null) {
      removals.addTombstone(last);
      tombstone = null;
    }
  }

  @Override
  public long visited() {
    return visited;
  }
}
