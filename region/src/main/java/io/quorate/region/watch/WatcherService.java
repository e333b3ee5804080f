package io.quorate.region.watch;

import com.google.protobuf.ByteString;
import io.quorate.failure.CorruptDataException;
import io.quorate.failure.DiskFailedException;
import io.quorate.model.RegionError;
import io.quorate.proto.WatchResponse;
import io.quorate.region.storage.ChangeRevision;
import io.quorate.region.storage.RegionStore;
import java.util.List;
import java.util.function.Consumer;

/**
 * Adds and removes the watchers of one replica, and sends each its next events, from its queue or
 * from disk. Thread-safe.
 */
final class WatcherService {
  /** Maximum size of a response with previous values, in slices. */
  private static final int RESPONSE_SLICES = 8;

  private final RegionStore store;
  private final WatchState state;
  private final WatchLimits limits;
  private final WatchMeters meters;
  private final CatchUp catchUp;
  private final Consumer<String> onBroken;

  WatcherService(
      RegionStore store,
      WatchState state,
      WatchLimits limits,
      WatchMeters meters,
      CatchUp catchUp,
      Consumer<String> onBroken) {
    this.store = store;
    this.state = state;
    this.limits = limits;
    this.meters = meters;
    this.catchUp = catchUp;
    this.onBroken = onBroken;
  }

  /**
   * Adds a watcher. Called on the region's mailbox. Returns false if the region no longer contains
   * its range.
   */
  boolean open(Cursor cursor) {
    synchronized (state) {
      if (!store.descriptor().range().contains(cursor.spec().range())) {
        return false;
      }
      state.watchers.add(cursor);
      boolean hasAll = cursor.spec().start() > state.lastRevision;
      if (hasAll && cursor.spec().resumed()) {
        cursor.goLive();
      } else {
        // Even if there is nothing to read, the start must be checked against the compacted
        // revision.
        state.watchers.countBehind(1);
      }
      cursor.connection().schedule(cursor);
      return true;
    }
  }

  /** Cancels a watcher at the client's request. */
  void cancel(Cursor cursor) {
    synchronized (state) {
      cursor.end(WatchCancelResponses.cancelled(cursor.spec()));
      cursor.connection().schedule(cursor);
    }
  }

  /** Removes a watcher whose connection was closed, without a final response. */
  void drop(Cursor cursor) {
    synchronized (state) {
      cursor.end(WatchResponse.getDefaultInstance());
      state.watchers.remove(cursor);
    }
  }

  /** Requests a resolved revision for the watcher. */
  void requestResolvedRevision(Cursor cursor) {
    synchronized (state) {
      if (!state.watchers.awaitResolvedRevision(cursor)) {
        return;
      }
    }
    cursor.wantResolved();
  }

  /**
   * Sends the watcher's next slice to the sink. May block on disk I/O. Calls for the same cursor
   * must not overlap.
   *
   * @return whether the watcher has more data to send immediately
   */
  boolean serve(Cursor cursor, WatchSink sink) {
    CatchUp.Job job;
    List<Event> taken = List.of();
    WatchResponse.Builder out =
        WatchResponse.newBuilder().setWatchId(cursor.spec().id());
    synchronized (state) {
      WatchResponse last = cursor.last();
      if (last != null) {
        state.watchers.remove(cursor);
        cursor.connection().ended(cursor);
        sink.send(last);
        return false;
      }
      out.setCreated(cursor.markCreationReported());
      if (cursor.isLive()) {
        job = null;
        long bound = state.bound(cursor);
        taken = cursor.take(limits.sliceBytes(), bound);
        cursor.describeProgress(out, taken, bound, state.lastRevision);
      } else {
        job = job(cursor);
      }
    }
    if (job == null) {
      encode(cursor, taken, out, (long) RESPONSE_SLICES * limits.sliceBytes());
      if (out.getEventsCount() < taken.size()) {
        lagAfter(cursor, taken.get(out.getEventsCount() - 1));
        out.clearResolved().setFragment(true);
      }
      if (!taken.isEmpty() || out.getCreated() || out.getResolved() != 0) {
        sink.send(out.build());
      }
      return needsServing(cursor);
    }
    return read(cursor, job, out, sink);
  }

  /**
   * Makes a watcher continue from disk, where the size of previous values is known before a slice
   * is taken.
   */
  private void lagAfter(Cursor cursor, Event sent) {
    synchronized (state) {
      if (cursor.isLive() && cursor.last() == null) {
        cursor.lag();
        state.watchers.countBehind(1);
      }
      cursor.reached(sent.position());
    }
  }

  private boolean needsServing(Cursor cursor) {
    synchronized (state) {
      if (cursor.last() != null) {
        return true;
      }
      long bound = state.bound(cursor);
      boolean ready = cursor.isLive()
          ? cursor.hasReady(bound)
          : !cursor.waitsForLocks() || scope(cursor, bound) != CatchUp.Job.Scope.BEHIND_LOCK;
      if (!ready && cursor.waitsForLocks()) {
        state.watchers.awaitUnlock(cursor);
      }
      return ready;
    }
  }

  /** Returns which changes a lagging watcher must read next. */
  private CatchUp.Job.Scope scope(Cursor cursor, long bound) {
    if (bound >= state.lastRevision) {
      return CatchUp.Job.Scope.ALL;
    }
    return cursor.sentUpTo().compareTo(ChangeRevision.endOf(bound)) < 0
        ? CatchUp.Job.Scope.UP_TO_LOCK
        : CatchUp.Job.Scope.BEHIND_LOCK;
  }

  private CatchUp.Job job(Cursor cursor) {
    long bound = state.bound(cursor);
    CatchUp.Job.Scope scope = scope(cursor, bound);
    cursor.beginReading();
    state.tail.keepFrom(state.writes);
    long upTo = scope == CatchUp.Job.Scope.UP_TO_LOCK
        ? Math.min(state.lastRevision, bound)
        : state.lastRevision;
    return new CatchUp.Job(cursor.sentUpTo(), upTo, state.writes, scope);
  }

  private boolean read(Cursor cursor, CatchUp.Job job, WatchResponse.Builder out, WatchSink sink) {
    CatchUp.Slice slice = job.next() > job.upTo()
        ? nothing(cursor, job)
        : catchUp.read(cursor.spec(), job, compacted(cursor));
    if (slice.result() == CatchUp.Result.READ) {
      boolean held = job.scope() == CatchUp.Job.Scope.BEHIND_LOCK;
      ChangeRevision sent = held ? job.after() : slice.reached();
      out.setFragment(!sent.isEnd()).setResolved(sent.isEnd() ? sent.revision() : 0);
      encode(cursor, held ? List.of() : slice.events(), out, Long.MAX_VALUE);
      // Send this even without events: it shows the client that the watch makes progress.
      sink.send(out.build());
      if (!slice.complete()) {
        sink.flush();
      }
    }

    synchronized (state) {
      if (slice.result() == CatchUp.Result.COMPACTED) {
        cursor.end(WatchCancelResponses.compacted(cursor.spec(), least(cursor)));
      } else if (slice.result() == CatchUp.Result.GONE) {
        cursor.end(WatchCancelResponses.moved(
            cursor.spec(),
            new RegionError.Unavailable("replica data changed during the read; retry")));
      } else if (cursor.last() == null) {
        settle(cursor, job, slice);
      }
    }
    return needsServing(cursor);
  }

  /** Returns the empty slice of a watcher that starts after all existing changes. */
  private CatchUp.Slice nothing(Cursor cursor, CatchUp.Job job) {
    long least = least(cursor);
    return !cursor.spec().resumed() && job.next() < least
        ? CatchUp.Slice.failed(CatchUp.Result.COMPACTED, job)
        : CatchUp.Slice.empty(job, /* complete= */ true);
  }

  private void settle(Cursor cursor, CatchUp.Job job, CatchUp.Slice slice) {
    boolean held = job.scope() == CatchUp.Job.Scope.BEHIND_LOCK;
    if (!held) {
      cursor.reached(slice.reached());
    }
    boolean nothingSince = state.writes == job.index();
    boolean has = nothingSince || state.tail.covers(job.index());
    if (slice.complete() && has && job.scope() != CatchUp.Job.Scope.UP_TO_LOCK) {
      goLive(cursor, held ? slice.events() : List.of(), nothingSince, job.index());
    }
    if (held && (!slice.complete() || !cursor.isLive())) {
      // The events exceed the queue. They are read again when the lock is released.
      cursor.holdBack();
    }
  }

  private void goLive(Cursor cursor, List<Event> held, boolean nothingSince, long index) {
    cursor.goLive();
    held.forEach(event -> offerLive(cursor, event));
    if (!nothingSince) {
      state.tail.after(index, event -> {
        if (cursor.spec().range().contains(event.key())
            && cursor.spec().wants(event.revision(), event.delete())) {
          offerLive(cursor, event);
        }
      });
    }
    state.watchers.countBehind(-1);
    if (state.watchers.awaitsResolvedRevision(cursor)) {
      cursor.wantResolved();
    }
  }

  private void offerLive(Cursor cursor, Event event) {
    if (cursor.isLive()) {
      state.offer(cursor, event);
    }
  }

  /** Returns the least revision that is still available. */
  private long least(Cursor cursor) {
    return catchUp.least(cursor.spec(), compacted(cursor));
  }

  private static long compacted(Cursor cursor) {
    return cursor.spec().belowCompacted() ? 0 : cursor.connection().compacted();
  }

  /** Adds events to a response until their size reaches a limit. */
  private void encode(Cursor cursor, List<Event> events, WatchResponse.Builder out, long maxBytes) {
    boolean previous = cursor.spec().previous();
    long bytes = 0;
    for (int i = 0; i < events.size() && bytes < maxBytes; i++) {
      Event event = events.get(i);
      ByteString encoded =
          previous ? event.bytesWithPrevious(store::at, store::gcSafePoint) : event.bytes();
      out.addEvents(encoded);
      bytes += encoded.size();
    }
    meters.delivered(out.getEventsCount());
  }

  /**
   * Called when serving a watcher has failed. If the storage cannot be read, the replica stops
   * instead of sending wrong data. Any other failure ends only this watch.
   */
  void broken(Cursor cursor, RuntimeException problem) {
    if (problem instanceof CorruptDataException || problem instanceof DiskFailedException) {
      onBroken.accept("reading changes for a watch failed: " + problem);
    }
    synchronized (state) {
      cursor.end(WatchCancelResponses.moved(
          cursor.spec(),
          new RegionError.Unavailable("reading changes for the watch failed: " + problem)));
      cursor.connection().schedule(cursor);
    }
  }
}
