package io.quorate.region.watch;

import io.quorate.region.storage.RegionStore;
import io.quorate.region.transaction.LockTable;

/**
 * The watchers of one replica, and how far the replica has applied. {@link WatchHub} writes it, and
 * {@link WatcherService} serves the watchers from it. Not thread-safe: both hold its monitor, but
 * never during disk I/O or encoding.
 */
/*
 * No event is lost between disk and queue. A watcher that catches up reads the state after a write, whose number was
 * recorded under the lock. It becomes live under the lock, and only if nothing was applied after this write or the tail
 * contains all of it. Revisions cannot decide this: a transaction over several regions may be applied later and still
 * have a smaller revision.
 *
 * No watcher passes bound(), where locks hold back events. Later events stay in the queues in revision order, until
 * unlocked() releases them. A lock leaves the region's table only after the writes of its transaction were passed to
 * the hub. Locks and epoch are those of the last notification: a split removes locks from the region before the
 * watchers of both parts are notified.
 */
final class WatchState {
  final WatcherSet watchers;
  final Tail tail;
  RegionStore.Shape epochState;
  /** Number of the last write that was reported. */
  long writes;

  long lastRevision;
  private final WatchMeters meters;

  WatchState(RegionStore store, WatchLimits limits, WatchMeters meters) {
    this.meters = meters;
    this.tail = new Tail(limits.tailBytes());
    this.watchers = new WatcherSet(meters, tail);
    this.epochState = store.epochState();

    this.lastRevision = store.lastRevision();
  }

  /**
   * Returns the last revision that the watcher may receive. It is below every revision at which a
   * lock in its range may still commit.
   */
  long bound(Cursor cursor) {
    LockTable locks = epochState.locks();
    return locks.lowestCommit() == Long.MAX_VALUE
        ? Long.MAX_VALUE
        : locks.lowestCommit(cursor.spec().range()) - 1;
  }

  /** Queues an event for a live watcher, which lags if its queue overflows. */
  void offer(Cursor cursor, Event event) {
    cursor.offer(event);
    if (!cursor.isLive()) {
      meters.overflowed();
      watchers.countBehind(1);
    }
    cursor.connection().schedule(cursor);
  }
}
