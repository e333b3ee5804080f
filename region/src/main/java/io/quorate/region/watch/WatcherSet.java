package io.quorate.region.watch;

import io.quorate.memory.ShrinkingMap;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionError;
import io.quorate.proto.WatchResponse;
import java.util.Iterator;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The watchers of one replica. Indexes them by key range, and tracks which ones wait for a resolved
 * revision and how many lag. Guarded by the lock of its {@link WatchHub}, except for
 * {@link #needsResolvedRevision}.
 */
final class WatcherSet {
  private final WatchMeters meters;
  private final Tail tail;
  private final RangeIndex<Cursor> index = new RangeIndex<>();
  private final Set<Cursor> cursors = ShrinkingMap.newSet();
  private final Set<Cursor> awaitingResolvedRevision = ShrinkingMap.newSet();
  /** Watchers that cannot continue before a lock is released. */
  private final Set<Cursor> behindLocks = ShrinkingMap.newSet();

  /** Watchers that would join an idle period. */
  private final Set<Cursor> awaitingIdle = ShrinkingMap.newSet();

  private int behind;
  /** Whether a live watcher waits for a resolved revision. */
  private volatile boolean waiting;

  /** @param tail newest events; kept only while a watcher lags */
  WatcherSet(WatchMeters meters, Tail tail) {
    this.meters = meters;
    this.tail = tail;
  }

  boolean isEmpty() {
    return cursors.isEmpty();
  }

  /** Returns whether a live watcher waits for a resolved revision. Thread-safe. */
  boolean needsResolvedRevision() {
    return waiting;
  }

  /** Passes on all watchers of the key. */
  void find(Bytes key, Consumer<Cursor> to) {
    index.find(key, to);
  }

  void add(Cursor cursor) {
    cursors.add(cursor);
    index.add(cursor.spec().range(), cursor);
    meters.opened();
  }

  void remove(Cursor cursor) {
    if (cursors.remove(cursor)) {
      index.remove(cursor.spec().range(), cursor);
      awaitingResolvedRevision.remove(cursor);
      behindLocks.remove(cursor);
      awaitingIdle.remove(cursor);
      waiting = waiting && !awaitingResolvedRevision.isEmpty();
      meters.closed();
      if (!cursor.isLive()) {
        countBehind(-1);
      }
    }
  }

  /** Changes the number of lagging watchers. */
  void countBehind(int change) {
    behind += change;
    meters.behind(change);
    if (behind == 0) {
      tail.forget();
    }
  }

  /**
   * Makes the live watchers of a range continue from disk.
   *
   * @param complete returns the revision up to which a watcher has sent or queued all its events
   */
  void lag(KeyRange range, ToLongFunction<Cursor> complete) {
    for (Cursor cursor : cursors) {
      if (cursor.isLive() && cursor.last() == null && cursor.spec().range().overlaps(range)) {
        cursor.lagAfter(complete.applyAsLong(cursor));
        countBehind(1);
        cursor.connection().schedule(cursor);
      }
    }
  }

  /** Has the watcher scheduled at the next change of the locks. */
  void awaitUnlock(Cursor cursor) {
    behindLocks.add(cursor);
  }

  /** Schedules the watchers that waited for a lock. */
  void unlocked() {
    schedule(behindLocks);
  }

  /** Has the watcher scheduled when the next idle period begins. */
  void awaitIdle(Cursor cursor) {
    if (cursors.contains(cursor)) {
      awaitingIdle.add(cursor);
    }
  }

  boolean awaitsIdle() {
    return !awaitingIdle.isEmpty();
  }

  /** Schedules the watchers that waited for an idle period. */
  void onIdle() {
    schedule(awaitingIdle);
  }

  private static void schedule(Set<Cursor> waiting) {
    for (Iterator<Cursor> each = waiting.iterator(); each.hasNext(); ) {
      Cursor cursor = each.next();
      each.remove();
      cursor.connection().schedule(cursor);
    }
  }

  /** Ends the selected watches and names the region that serves them now. */
  void end(Predicate<Cursor> which, RegionError where) {
    end(which, WatchCancelResponses.allMoved(where));
  }

  /** @param least revision at which a watch can start */
  void endAsCompacted(Predicate<Cursor> which, long least) {
    end(which, watcher -> WatchCancelResponses.compacted(watcher, least));
  }

  private void end(Predicate<Cursor> which, Function<WatchSpec, WatchResponse> last) {
    for (Cursor cursor : cursors) {
      if (cursor.last() == null && which.test(cursor)) {
        cursor.end(last.apply(cursor.spec()));
        cursor.connection().schedule(cursor);
      }
    }
  }

  /**
   * Records that the watcher waits for a resolved revision. Returns whether one must be requested
   * now.
   */
  boolean awaitResolvedRevision(Cursor cursor) {
    if (cursor.last() != null || !cursors.contains(cursor)) {
      return false;
    }
    awaitingResolvedRevision.add(cursor);
    waiting = waiting || cursor.isLive();
    return cursor.isLive();
  }

  /** Returns whether a watcher that has just become live still waits for a resolved revision. */
  boolean awaitsResolvedRevision(Cursor cursor) {
    boolean awaitsResolvedRevision = awaitingResolvedRevision.contains(cursor);
    waiting = waiting || awaitsResolvedRevision;
    return awaitsResolvedRevision;
  }

  /** Sends the resolved revision to the live watchers that wait for one. */
  void resolved(long revision) {
    if (awaitingResolvedRevision.isEmpty()) {
      return;
    }
    awaitingResolvedRevision.removeIf(cursor -> {
      if (!cursor.isLive()) {
        return false;
      }
      cursor.progress(revision);
      cursor.connection().schedule(cursor);
      return true;
    });
    // The others lag, and request one when they have caught up.
    waiting = false;
  }
}
