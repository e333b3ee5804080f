package io.quorate.region.watch;

import io.quorate.memory.MemoryPool;
import io.quorate.memory.PreemptiveAccount;
import io.quorate.proto.WatchResponse;
import io.quorate.region.storage.ChangeRevision;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Progress of one watcher. A lagging watcher reads changes from disk. A live one receives applied
 * changes in its queue. If the queue exceeds its limit, it is dropped and the watcher lags again.
 * Guarded by the monitor of its {@link WatchHub}, except for members marked as thread-safe.
 */
final class Cursor extends PreemptiveAccount.Holder {
  /** Source of the next events. */
  enum State {
    /** Reads from disk when it is served next. */
    LAGGING,
    /** A slice is being read from disk. */
    CATCHING_UP,
    /** Receives events through the queue. */
    LIVE
  }

  private final WatchSpec spec;
  private final WatchConnection connection;
  private final long maxBytes;
  private final MemoryPool memory;
  /** Whether the watcher waits to be served by its connection. Thread-safe. */
  final AtomicBoolean scheduled = new AtomicBoolean();

  private volatile @Nullable WatchHub hub;
  private volatile Runnable wantResolved = () -> {};

  /** The last resolved revision of an idle period that this watcher had joined. */
  private volatile long resolvedWhileIdle;

  private State state = State.LAGGING;
  /** Position up to which all changes were sent, or are not needed. */
  private ChangeRevision sentUpTo;

  private final ArrayDeque<Event> queue = new ArrayDeque<>(1);
  private long queuedBytes;
  private boolean creationReported;
  private boolean tooMuchHeld;
  private long progress;
  private @Nullable WatchResponse last;

  Cursor(
      WatchSpec spec,
      int startSub,
      long rank,
      WatchConnection connection,
      long maxBytes,
      MemoryPool memory) {
    super(rank);
    this.spec = spec;
    this.connection = connection;
    this.maxBytes = maxBytes;
    this.memory = memory;
    this.sentUpTo = startSub == 0
        ? ChangeRevision.endOf(spec.start() - 1)
        : new ChangeRevision(spec.start(), startSub - 1);
  }

  /** Thread-safe. */
  @Override
  protected void onPreempted() {
    connection.onPreempted(this);
  }

  WatchSpec spec() {
    return spec;
  }

  WatchConnection connection() {
    return connection;
  }

  /** Returns the hub that admitted the watcher; null before. Thread-safe. */
  @Nullable
  WatchHub hub() {
    return hub;
  }

  void attach(WatchHub opened, Runnable newWantResolved) {
    wantResolved = newWantResolved;
    hub = opened;
  }

  /** Requests a newer resolved revision of the region. Thread-safe. */
  void wantResolved() {
    wantResolved.run();
  }

  boolean isLive() {
    return state == State.LIVE;
  }

  ChangeRevision sentUpTo() {
    return sentUpTo;
  }

  /** Switches to live: from now on all applied changes are added to the queue. */
  void goLive() {
    state = State.LIVE;
  }

  /** Starts to read a slice from {@link #sentUpTo} on. */
  void beginReading() {
    state = State.CATCHING_UP;
    tooMuchHeld = false;
  }

  /** Records the position up to which all changes were sent. */
  void reached(ChangeRevision position) {
    sentUpTo = position;
  }

  /** Adds an applied event to the queue. If a limit is reached, drops the queue and lags. */
  void offer(Event event) {
    int weight = event.weight();
    if (queuedBytes + weight > maxBytes || !memory.tryTake(weight, /* passes= */ true)) {
      lag();
      return;
    }
    if (insert(event)) {
      queuedBytes += weight;
    } else {
      memory.release(weight);
    }
  }

  /**
   * Inserts the event in revision order. A transaction over several regions may be applied after
   * changes with greater revisions, and its events must be sent first. An event may arrive twice,
   * if it is applied while the changes behind its lock are being read.
   */
  private boolean insert(Event event) {
    ArrayDeque<Event> later = new ArrayDeque<>(0);
    while (!queue.isEmpty() && queue.getLast().position().compareTo(event.position()) > 0) {
      later.push(queue.removeLast());
    }
    boolean isNew = queue.isEmpty() || !queue.getLast().position().equals(event.position());
    if (isNew) {
      queue.add(event);
    }
    queue.addAll(later);
    return isNew;
  }

  /** Drops the queue. Its events will be read from disk. */
  void lag() {
    state = State.LAGGING;
    markDelivered(resolvedWhileIdle);
    dropQueue();
  }

  /** Records that all events up to the revision were sent. Thread-safe. */
  void onIdleEnded(long resolved) {
    resolvedWhileIdle = resolved;
  }

  /** Returns whether all changes that the hub knows were taken, and the watch continues. */
  boolean isDrained() {
    return isLive() && queue.isEmpty() && last == null;
  }

  /**
   * Like {@link #lag}, for a live watcher that has sent or queued all its events up to the
   * revision. An idle watcher must not continue at its last event, which may be compacted.
   */
  void lagAfter(long revision) {
    Event next = queue.peek();
    markDelivered(next == null ? revision : Math.min(revision, next.revision() - 1));
    lag();
  }

  private void dropQueue() {
    queue.clear();
    memory.release(queuedBytes);
    queuedBytes = 0;
  }

  /**
   * Takes events up to the revision from the queue: about {@code bytes} bytes, and at least one
   * event if there is one.
   */
  List<Event> take(int bytes, long bound) {
    List<Event> taken = new ArrayList<>();
    int sum = 0;
    while (sum < bytes && hasReady(bound)) {
      Event event = queue.remove();
      taken.add(event);
      sum += event.weight();
      sentUpTo = event.position();
    }
    queuedBytes -= sum;
    memory.release(sum);
    return taken;
  }

  /**
   * Tells in a response how far the events are complete after those that were just taken.
   *
   * @param bound last revision that locks allow
   */
  void describeProgress(
      WatchResponse.Builder out, List<Event> taken, long bound, long lastRevision) {
    if (!hasReady(bound)) {
      // All events that may be sent now were sent. Without events, a resolved revision is sent only
      // on request.
      if (!taken.isEmpty() || hasProgress()) {
        out.setResolved(markDelivered(Math.min(bound, Math.max(lastRevision, takeProgress()))));
      }
    } else if (isInsideRevision()) {
      out.setFragment(true);
    } else {
      out.setResolved(sentUpTo.revision());
    }
  }

  /** Returns whether the queue has an event up to the revision. */
  boolean hasReady(long bound) {
    Event next = queue.peek();
    return next != null && next.revision() <= bound;
  }

  /** Returns whether events wait for the release of a lock, in the queue or still on disk. */
  boolean waitsForLocks() {
    return !queue.isEmpty() || (tooMuchHeld && state != State.LIVE);
  }

  /**
   * Records that more events wait for a lock than the queue can hold. They are read when the lock
   * is released.
   */
  void holdBack() {
    tooMuchHeld = true;
  }

  /** Returns whether the queue contains more events of the revision that was taken last. */
  boolean isInsideRevision() {
    Event next = queue.peek();
    return next != null && next.revision() == sentUpTo.revision();
  }

  /** Returns true once: when the watcher must be notified of its creation. */
  boolean markCreationReported() {
    boolean reported = creationReported;
    creationReported = true;
    return !reported;
  }

  /** Records the resolved revision that the watcher has requested. */
  void progress(long resolved) {
    progress = Math.max(progress, resolved);
  }

  /**
   * Records that the watcher learns that all events up to the revision were sent. If its queue is
   * dropped, it continues from there, since older changes may be removed.
   */
  long markDelivered(long resolved) {
    ChangeRevision end = ChangeRevision.endOf(resolved);
    sentUpTo = end.compareTo(sentUpTo) > 0 ? end : sentUpTo;
    return resolved;
  }

  boolean hasProgress() {
    return progress != 0;
  }

  long takeProgress() {
    long reported = progress;
    progress = 0;
    return reported;
  }

  /** Sets the final response. Only the first call has an effect. */
  void end(WatchResponse message) {
    if (last == null) {
      last = message;
      dropQueue();
    }
  }

  /** Returns the final response; null while the watch continues. */
  @Nullable
  WatchResponse last() {
    return last;
  }
}
