package io.quorate.region.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.quorate.failure.CorruptDataException;
import io.quorate.failure.DiskFailedException;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionError;
import io.quorate.namespace.KeyMapping;
import io.quorate.proto.WatchResponse;
import io.quorate.region.command.Mutation;
import io.quorate.region.order.ResolvedRevision;
import io.quorate.region.storage.AppliedRestore;
import io.quorate.region.storage.ChangeRevision;
import io.quorate.region.storage.PreviousVersions;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.transaction.LockTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the applied changes and resolved revisions of one replica to its watchers, and sends each
 * watcher its next events, from its queue or from disk. Owned by the region's state machine.
 * Thread-safe: the monitor is never held during disk I/O or encoding.
 *
 * <p>No event is lost between disk and queue. A watcher that catches up reads the state after a
 * write, whose number was recorded under the lock. It becomes live under the lock, and only if
 * nothing was applied after this write or the tail contains all of it. Revisions cannot decide
 * this: a transaction over several regions may be applied later and still have a smaller revision.
 *
 * <p>No watcher passes {@link #bound}, where locks hold back events. Later events stay in the
 * queues in revision order, until {@link #unlocked} releases them. A lock leaves the region's table
 * only after the writes of its transaction were passed to the hub. Locks and epoch are those of the
 * last notification: a split removes locks from the region before the watchers of both parts are
 * notified.
 */
public final class WatchHub {
  /** Maximum size of a response with previous values, in slices. */
  private static final int RESPONSE_SLICES = 8;

  private static final RegionError DATA_CHANGED =
      new RegionError.Unavailable("replica data changed during the read; retry");

  private final RegionStore store;
  private final WatchLimits limits;
  private final WatchMeters meters;
  private final CatchUp catchUp;
  private final Consumer<String> onBroken;

  /** Guarded by the monitor, except for {@link WatcherSet#needsResolvedRevision}. */
  private final WatcherSet watchers;

  @GuardedBy("this")
  private final Tail tail;

  /** Reused for each change, under the monitor. */
  private final List<Cursor> matched = new ArrayList<>();

  @GuardedBy("this")
  private RegionStore.EpochState epochState;

  /** Number of the last write that was reported. */
  @GuardedBy("this")
  private long writes;

  @GuardedBy("this")
  private long lastRevision;

  /** A resolved revision that depends on a command which is not reported as applied yet. */
  @GuardedBy("this")
  private @Nullable ResolvedRevision awaitingApply;

  /** The last idle period of the region; it may have ended. */
  @GuardedBy("this")
  private @Nullable IdlePeriod idle;

  /** A watcher whose request for a resolved revision waits for a change of the locks. */
  @GuardedBy("this")
  private @Nullable Cursor deferred;

  WatchHub(
      RegionStore store,
      WatchLimits limits,
      WatchMeters meters,
      ScanCache scans,
      Consumer<String> onBroken) {
    this.store = store;
    this.limits = limits;
    this.meters = meters;
    this.onBroken = onBroken;
    this.catchUp = new CatchUp(store, limits, meters, scans);
    this.tail = new Tail(limits.tailBytes());
    this.watchers = new WatcherSet(meters, tail);
    this.epochState = store.epochState();
    this.lastRevision = store.lastRevision();
  }

  /** Returns whether this replica has watchers. */
  public synchronized boolean isWatched() {
    return !watchers.isEmpty();
  }

  /** Returns whether a watcher waits for a resolved revision. */
  public boolean needsResolvedRevision() {
    return watchers.needsResolvedRevision();
  }

  /**
   * Called on the apply thread after each write has become readable.
   *
   * @param lastAppliedRevision greatest applied revision
   * @param unlisted ranges with changes that are not among the mutations. Their watchers continue
   *     from disk
   */
  public synchronized void applied(
      long lastAppliedRevision,
      List<Mutation> mutations,
      List<KeyRange> unlisted,
      PreviousVersions previous) {
    writes++;
    if (store.isRetired()) {
      // The mutations may come from commands that were evaluated on deleted data.
      watchers.end(cursor -> true, DATA_CHANGED);
    }
    for (KeyRange range : unlisted) {
      watchers.lag(range, this::deliverableUpTo);
      tail.skip(writes);
    }
    epochState = store.epochState();
    boolean advances = lastAppliedRevision > lastRevision;
    lastRevision = lastAppliedRevision;
    if (!watchers.isEmpty()) {
      deliver(mutations, previous);
    }
    if (advances) {
      // Only a lock can still commit below this revision, and each watcher stops before its
      // locks.
      watchers.resolved(lastAppliedRevision);
    }
    ResolvedRevision resolved = awaitingApply;
    if (resolved != null && resolved.lastRevision() <= lastRevision) {
      awaitingApply = null;
      publishResolvedRevision(resolved);
    }
  }

  @GuardedBy("this")
  private void deliver(List<Mutation> mutations, PreviousVersions previous) {
    List<Event> kept = tail.isKept() ? new ArrayList<>(mutations.size()) : null;
    for (Mutation mutation : mutations) {
      Event event = null;
      if (kept != null) {
        event = Event.of(mutation, previous);
        kept.add(event);
      }
      matched.clear();
      watchers.find(mutation.key(), matched::add);
      for (Cursor cursor : matched) {
        if (cursor.isLive()
            && cursor.last() == null
            && cursor
                .spec()
                .wants(mutation.version().modRevision(), !mutation.version().isLive())) {
          event = event == null ? Event.of(mutation, previous) : event;
          offer(cursor, event);
        }
      }
    }
    matched.clear();
    if (kept != null && !kept.isEmpty()) {
      tail.add(writes, kept);
    }
  }

  /**
   * Returns the last revision that the watcher may receive. It is below every revision at which a
   * lock in its range may still commit an event for it.
   */
  @GuardedBy("this")
  private long bound(Cursor cursor) {
    // The events of a write precede its new locks, which may commit below them. None commits at 1,
    // and a response cannot report 0.
    long limit = Math.max(1, store.settledLimit());
    LockTable locks = epochState.locks();
    if (locks.lowestCommit() == Long.MAX_VALUE) {
      return limit;
    }
    KeyRange range = cursor.spec().range();
    long lowest =
        cursor.spec().noDelete() ? locks.lowestPutCommit(range) : locks.lowestCommit(range);
    return Math.min(limit, lowest - 1);
  }

  private synchronized long deliverableUpTo(Cursor cursor) {
    return Math.min(lastRevision, bound(cursor));
  }

  /** Queues an event for a live watcher, which lags if its queue overflows. */
  private void offer(Cursor cursor, Event event) {
    cursor.offer(event);
    if (!cursor.isLive()) {
      meters.overflowed();
      watchers.countBehind(1);
    }
    cursor.connection().schedule(cursor);
  }

  /**
   * Called on the apply thread before {@link #applied}. Ends the watches that would miss restored
   * keys.
   */
  public void restored(AppliedRestore restore) {
    catchUp.restored(restore);
    synchronized (this) {
      watchers.endAsCompacted(
          cursor -> restore.affects(cursor.spec().range()), restore.revision() + 1);
    }
  }

  /**
   * Called on the apply thread after locks were added or released. Watchers that waited for a lock
   * continue.
   */
  public void unlocked() {
    Cursor waiting;
    synchronized (this) {
      watchers.unlocked();
      waiting = deferred;
      deferred = null;
    }
    if (waiting != null) {
      // One resolved revision serves all watchers of the region.
      waiting.wantResolved();
    }
  }

  /** Returns whether a watcher would join an idle period. */
  public synchronized boolean awaitsIdlePeriod() {
    return watchers.awaitsIdle();
  }

  /** Called when an idle period has begun. */
  public synchronized void onIdle(IdlePeriod period) {
    if (period.lasts()) {
      idle = period;
      watchers.onIdle();
    }
  }

  /**
   * Returns the idle period that a watcher may join after it was served. If the region is not idle,
   * the watcher is served again when it becomes so.
   */
  synchronized Optional<IdlePeriod> idlePeriodFor(Cursor cursor) {
    IdlePeriod period = idle;
    if (period == null || !period.lasts()) {
      watchers.awaitIdle(cursor);
      return Optional.empty();
    }
    return cursor.isDrained() ? Optional.of(period) : Optional.empty();
  }

  /** Receives a resolved revision of the region. */
  public synchronized void resolved(ResolvedRevision resolvedRevision) {
    if (resolvedRevision.lastRevision() > lastRevision) {
      // It depends on a command that is applied but not reported here yet.
      awaitingApply = awaitingApply == null ? resolvedRevision : awaitingApply.or(resolvedRevision);
    } else {
      publishResolvedRevision(resolvedRevision);
    }
  }

  @GuardedBy("this")
  private void publishResolvedRevision(ResolvedRevision resolvedRevision) {
    if (resolvedRevision.epochVersion() == epochState.descriptor().epoch().version()) {
      watchers.resolved(resolvedRevision.revision());
    }
  }

  /**
   * Called on the apply thread after the range has changed. Ends the watches whose range is not
   * completely in the region any more.
   */
  public synchronized void reshaped(RegionError where) {
    epochState = store.epochState();
    KeyRange range = epochState.descriptor().range();
    watchers.end(cursor -> !range.contains(cursor.spec().range()), where);
  }

  /**
   * Ends the watches that need the leader, after the replica has lost leadership.
   *
   * @param all whether to end all watches, because the replica stops
   */
  public synchronized void end(RegionError where, boolean all) {
    watchers.end(cursor -> all || !cursor.spec().anyReplica(), where);
  }

  /** Called on the apply thread after a snapshot has replaced the data. */
  public synchronized void replaced(RegionError where) {
    epochState = store.epochState();
    writes++;
    lastRevision = store.lastRevision();
    awaitingApply = null;
    watchers.end(cursor -> true, where);
  }

  /**
   * Adds a watcher. Called on the region's mailbox. Returns false if the region does not contain
   * its range.
   */
  synchronized boolean open(Cursor cursor) {
    KeyRange range = cursor.spec().range();
    // Until it is notified of a merge, the hub lacks the right region's locks and last revision.
    if (store.isRetired()
        || !store.descriptor().range().contains(range)
        || !epochState.descriptor().range().contains(range)) {
      return false;
    }
    watchers.add(cursor);
    boolean hasAll = cursor.spec().start() > lastRevision;
    if (hasAll && cursor.spec().resumed()) {
      cursor.goLive();
    } else {
      // Even if there is nothing to read, the start must be checked against the compacted
      // revision.
      watchers.countBehind(1);
    }
    cursor.connection().schedule(cursor);
    return true;
  }

  /** Cancels a watcher at the client's request. */
  synchronized void cancel(Cursor cursor) {
    cursor.end(WatchCancelResponses.cancelled(cursor.spec()));
    cursor.connection().schedule(cursor);
  }

  /** Removes a watcher that its connection has ended, without a final response. */
  synchronized void drop(Cursor cursor) {
    cursor.end(WatchResponse.getDefaultInstance());
    watchers.remove(cursor);
  }

  /**
   * Requests a resolved revision for the watcher. If locks allow no greater one than it has, the
   * response waits for the next write, change of locks or tick of the region: a client repeats its
   * request as soon as it has a response.
   */
  void requestResolvedRevision(Cursor cursor) {
    synchronized (this) {
      if (!watchers.awaitResolvedRevision(cursor)) {
        return;
      }
      if (isStoppedByLocks(cursor)) {
        deferred = cursor;
        return;
      }
    }
    cursor.wantResolved();
  }

  @GuardedBy("this")
  private boolean isStoppedByLocks(Cursor cursor) {
    // A lock outside the watcher's range also limits the resolved revision of the region.
    long lowestCommit = epochState.locks().lowestCommit();
    return lowestCommit != Long.MAX_VALUE
        && cursor.sentUpTo().lastCompleteRevision()
            >= Math.min(bound(cursor), Math.max(lastRevision, lowestCommit - 1));
  }

  /**
   * Sends the watcher's next slice. May block on disk I/O. Calls for the same cursor must not
   * overlap.
   *
   * @return whether the watcher has more data to send immediately
   */
  boolean serve(Cursor cursor) {
    CatchUp.Job job;
    List<Event> taken = List.of();
    WatchResponse.Builder out =
        WatchResponse.newBuilder().setWatchId(cursor.spec().id());
    synchronized (this) {
      WatchResponse last = cursor.last();
      if (last != null) {
        watchers.remove(cursor);
        cursor.connection().end(cursor, last);
        return false;
      }
      out.setCreated(cursor.markCreationReported());
      if (cursor.isLive()) {
        job = null;
        long bound = bound(cursor);
        taken = cursor.take(limits.sliceBytes(), bound);
        cursor.describeProgress(out, taken, bound, lastRevision);
      } else {
        job = job(cursor);
      }
    }
    if (job == null) {
      if (!encode(cursor, taken, out, (long) RESPONSE_SLICES * limits.sliceBytes())) {
        return endWithoutData(cursor);
      }
      if (out.getEventsCount() < taken.size()) {
        lagAfter(cursor, taken.get(out.getEventsCount() - 1));
        out.clearResolved().setFragment(true);
      }
      if (!taken.isEmpty() || out.getCreated() || out.getResolved() != 0) {
        cursor.connection().send(out.build());
      }
      return needsServing(cursor);
    }
    return read(cursor, job, out);
  }

  /**
   * Makes a watcher continue from disk, where the size of previous values is known before a slice
   * is taken.
   */
  private synchronized void lagAfter(Cursor cursor, Event sent) {
    if (cursor.isLive() && cursor.last() == null) {
      cursor.lag();
      watchers.countBehind(1);
    }
    cursor.reached(sent.position());
  }

  private synchronized boolean needsServing(Cursor cursor) {
    if (cursor.last() != null) {
      return true;
    }
    long bound = bound(cursor);
    boolean ready = cursor.isLive()
        ? cursor.hasReady(bound)
        : !cursor.waitsForLocks() || scope(cursor, bound) != CatchUp.Job.Scope.BEHIND_LOCK;
    if (!ready && cursor.waitsForLocks()) {
      watchers.awaitUnlock(cursor);
    }
    return ready;
  }

  /** Returns which changes a lagging watcher must read next. */
  @GuardedBy("this")
  private CatchUp.Job.Scope scope(Cursor cursor, long bound) {
    if (bound >= lastRevision) {
      return CatchUp.Job.Scope.ALL;
    }
    return cursor.sentUpTo().compareTo(ChangeRevision.endOf(bound)) < 0
        ? CatchUp.Job.Scope.UP_TO_LOCK
        : CatchUp.Job.Scope.BEHIND_LOCK;
  }

  @GuardedBy("this")
  private CatchUp.Job job(Cursor cursor) {
    long bound = bound(cursor);
    CatchUp.Job.Scope scope = scope(cursor, bound);
    cursor.beginReading();
    tail.keepFrom(writes);
    long upTo =
        scope == CatchUp.Job.Scope.UP_TO_LOCK ? Math.min(lastRevision, bound) : lastRevision;
    return new CatchUp.Job(
        cursor.sentUpTo(), upTo, writes, scope, cursor.connection().keys());
  }

  private boolean read(Cursor cursor, CatchUp.Job job, WatchResponse.Builder out) {
    CatchUp.Slice slice = job.next() > job.upTo()
        ? nothing(cursor, job)
        : catchUp.read(cursor.spec(), job, compacted(cursor));
    if (slice.result() == CatchUp.Result.GONE) {
      return endWithoutData(cursor);
    }
    if (slice.result() == CatchUp.Result.READ) {
      boolean held = job.scope() == CatchUp.Job.Scope.BEHIND_LOCK;
      ChangeRevision sent = held ? job.after() : slice.reached();
      out.setFragment(!sent.isEnd()).setResolved(sent.isEnd() ? sent.revision() : 0);
      if (!encode(cursor, held ? List.of() : slice.events(), out, Long.MAX_VALUE)) {
        return endWithoutData(cursor);
      }
      // Send this even without events: it shows the client that the watch makes progress.
      cursor.connection().send(out.build());
      if (!slice.complete()) {
        cursor.connection().flush();
      }
    }

    synchronized (this) {
      if (slice.result() == CatchUp.Result.COMPACTED) {
        cursor.end(WatchCancelResponses.compacted(cursor.spec(), least(cursor)));
      } else if (cursor.last() == null) {
        settle(cursor, job, slice);
      }
    }
    return needsServing(cursor);
  }

  /** Ends a watcher whose read was invalid. Returns true: its final response is due. */
  private synchronized boolean endWithoutData(Cursor cursor) {
    cursor.end(WatchCancelResponses.moved(cursor.spec(), DATA_CHANGED));
    return true;
  }

  /** Returns the empty slice of a watcher that starts after all existing changes. */
  private CatchUp.Slice nothing(Cursor cursor, CatchUp.Job job) {
    long least = least(cursor);
    return !cursor.spec().resumed() && job.next() < least
        ? CatchUp.Slice.failed(CatchUp.Result.COMPACTED, job)
        : CatchUp.Slice.empty(job, /* complete= */ true);
  }

  @GuardedBy("this")
  private void settle(Cursor cursor, CatchUp.Job job, CatchUp.Slice slice) {
    boolean held = job.scope() == CatchUp.Job.Scope.BEHIND_LOCK;
    if (!held) {
      cursor.reached(slice.reached());
    }
    boolean nothingSince = writes == job.index();
    boolean has = nothingSince || tail.covers(job.index());
    if (slice.complete() && has && job.scope() != CatchUp.Job.Scope.UP_TO_LOCK) {
      goLive(cursor, held ? slice.events() : List.of(), nothingSince, job.index());
    }
    if (held && (!slice.complete() || !cursor.isLive())) {
      // The events exceed the queue. They are read again when the lock is released.
      cursor.holdBack();
    }
  }

  @GuardedBy("this")
  private void goLive(Cursor cursor, List<Event> held, boolean nothingSince, long index) {
    cursor.goLive();
    held.forEach(event -> offerLive(cursor, event));
    if (!nothingSince) {
      tail.after(index, event -> {
        if (cursor.spec().range().contains(event.key())
            && cursor.spec().wants(event.revision(), event.delete())) {
          offerLive(cursor, event);
        }
      });
    }
    watchers.countBehind(-1);
    if (watchers.awaitsResolvedRevision(cursor)) {
      cursor.wantResolved();
    }
  }

  private void offerLive(Cursor cursor, Event event) {
    if (cursor.isLive()) {
      offer(cursor, event);
    }
  }

  /** Returns the least revision that is still available. */
  private long least(Cursor cursor) {
    return catchUp.least(cursor.spec(), compacted(cursor));
  }

  private static long compacted(Cursor cursor) {
    return cursor.spec().belowCompacted() ? 0 : cursor.connection().compacted();
  }

  /**
   * Adds events to a response until their size reaches a limit. Returns false if the replica has
   * lost a key whose previous value is needed; the response must not be sent then.
   */
  private boolean encode(
      Cursor cursor, List<Event> events, WatchResponse.Builder out, long maxBytes) {
    boolean previous = cursor.spec().previous();
    KeyMapping keys = cursor.connection().keys();
    long bytes = 0;
    for (int i = 0; i < events.size() && bytes < maxBytes; i++) {
      Event event = events.get(i);
      ByteString encoded =
          previous ? event.bytesWithPrevious(keys, store).orElse(null) : event.bytes(keys);
      if (encoded == null) {
        return false;
      }
      out.addEvents(encoded);
      bytes += encoded.size();
    }
    meters.delivered(out.getEventsCount());
    return true;
  }

  /**
   * Called when serving a watcher has failed. If the storage cannot be read, the replica stops
   * instead of sending wrong data. Any other failure ends only this watch.
   */
  void broken(Cursor cursor, RuntimeException problem) {
    if (problem instanceof CorruptDataException || problem instanceof DiskFailedException) {
      onBroken.accept("reading changes for a watch failed: " + problem);
    }
    synchronized (this) {
      cursor.end(WatchCancelResponses.moved(
          cursor.spec(),
          new RegionError.Unavailable("reading changes for the watch failed: " + problem)));
      cursor.connection().schedule(cursor);
    }
  }
}
