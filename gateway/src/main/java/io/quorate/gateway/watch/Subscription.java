package io.quorate.gateway.watch;

import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The position of one watch of etcd's API in the history of its range. Each request is answered by
 * one call of the listener, so calls keep their order on any threads. Guarded by the lock of
 * {@link SharedWatches}.
 */
final class Subscription {
  /** Called without the lock. Must not block. */
  interface Listener {
    /** After a fragment, other subscriptions wait for the next request of this one. */
    void onUpdate(WatchUpdate update);

    /** Reports the end, after all events up to the revision. */
    void onEnd(Throwable cause, long revision);
  }

  final KeyRange range;
  final EventFilter filter;

  /** The watch that serves this subscription, and the index in its members. */
  @Nullable
  SharedWatch source;

  int index;

  private final boolean periodicProgress;
  private final Listener listener;
  private long revision;
  private long wantedProgress;
  private int idleTicks;
  private boolean waiting;
  private boolean insideRevision;

  /** @param revision events after it are delivered */
  Subscription(
      KeyRange range,
      EventFilter filter,
      boolean periodicProgress,
      long revision,
      Listener listener) {
    this.range = range;
    this.filter = filter;
    this.periodicProgress = periodicProgress;
    this.revision = revision;
    this.listener = listener;
  }

  /** Returns the revision up to which all events were delivered. */
  long revision() {
    return revision;
  }

  /** Returns whether a request is not answered yet. */
  boolean isWaiting() {
    return waiting;
  }

  void setWaiting(boolean now) {
    waiting = now;
  }

  /** Returns whether the last update was a fragment. Only the same source can continue it. */
  boolean isInsideRevision() {
    return insideRevision;
  }

  /** Returns the revision from which on an update is due even without events; 0 for none. */
  long wantedProgress() {
    return wantedProgress;
  }

  void wantProgress(long upTo) {
    wantedProgress = Math.max(wantedProgress, upTo);
  }

  boolean isProgressDue() {
    return wantedProgress != 0 && wantedProgress <= revision && !insideRevision;
  }

  /** Counts a tick. Returns whether periodic progress must be requested now. */
  boolean tick(long intervalTicks) {
    if (!periodicProgress || ++idleTicks < intervalTicks) {
      return false;
    }
    idleTicks = 0;
    return true;
  }

  /** Advances a waiting subscription, and adds the listener's call if the update concerns it. */
  void offer(WatchUpdate update, List<Runnable> calls) {
    if (insideRevision && update.isProgress() && update.revision() <= revision) {
      return;
    }
    List<WatchEvent> events = new ArrayList<>();
    for (WatchEvent event : update.events()) {
      if (event.revision() > revision && filter.passes(event)) {
        events.add(filter.trim(event));
      }
    }
    boolean wasInside = insideRevision;
    insideRevision = update.isFragment() && update.revision() >= revision;
    revision = Math.max(revision, update.revision());
    if (!events.isEmpty() || wasInside || insideRevision || isProgressDue()) {
      WatchUpdate own = new WatchUpdate(events, revision, insideRevision ? update.nextSub() : 0);
      wantedProgress = isProgressDue() ? 0 : wantedProgress;
      idleTicks = 0;
      waiting = false;
      calls.add(() -> listener.onUpdate(own));
    }
  }

  /** Answers the request with the end. */
  void end(Throwable cause, List<Runnable> calls) {
    long reached = revision;
    waiting = false;
    calls.add(() -> listener.onEnd(cause, reached));
  }
}
