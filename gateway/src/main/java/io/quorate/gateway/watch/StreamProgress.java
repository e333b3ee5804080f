package io.quorate.gateway.watch;

import io.quorate.memory.ShrinkingMap;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Decides when a stream of watches answers a progress request. The notified revision is at least
 * every revision that was sent on the stream before, and no watch sends an event at or below it
 * afterwards. Pure. Not thread-safe.
 *
 * @param <W> a watch
 */
/*
 * First all watches must reach the requested revision. Meanwhile some may have sent later events, and on a busy stream
 * one watch is always ahead. So the others must then reach the newest sent revision while events after it are held. The
 * caller ends a hold after a timeout, because a region that is down must not stop the other watches.
 */
final class StreamProgress<W> {
  /**
   * Maximum number of pending requests. Beyond it a new one replaces the newest. If the oldest were
   * dropped, a stream that keeps lagging would answer none.
   */
  private static final int REQUESTS_MAX = 16;

  /** Revision up to which each watch has sent all events. */
  private final Map<W, Long> sent = new ShrinkingMap<>();

  /** Watches that have not reached the target. */
  private final Set<W> behind = ShrinkingMap.newSet();

  private final Deque<Long> requests = new ArrayDeque<>();

  /** Revision of the next notification; 0 if there is none. */
  private long target;

  private long newest;
  private boolean holding;

  /** Records that a watch has sent all its events up to a revision. Adds the watch if it is new. */
  void reached(W watch, long revision) {
    if (sent.merge(watch, revision, Math::max) < target) {
      behind.add(watch);
    } else {
      behind.remove(watch);
    }
  }

  /** Returns the revision up to which a watch has sent all events. */
  long reached(W watch) {
    return sent.getOrDefault(watch, 0L);
  }

  void remove(W watch) {
    sent.remove(watch);
    behind.remove(watch);
  }

  /**
   * Records the revision of an event, creation or notification that was sent. A client may resume
   * after it.
   */
  void sent(long revision) {
    newest = Math.max(newest, revision);
  }

  /** Returns the newest revision that was sent. */
  long newest() {
    return newest;
  }

  /** Adds a request for progress to at least a revision. */
  void request(long revision) {
    if (requests.size() >= REQUESTS_MAX) {
      requests.removeLast();
    }
    requests.add(revision);
  }

  /** Returns whether the next notification waits for this watch. */
  boolean waitsFor(W watch) {
    return behind.contains(watch);
  }

  /** Returns the revision of the next notification; 0 if there is none. */
  long target() {
    return target;
  }

  /** Returns the last revision whose events may be sent now. */
  long limit() {
    return holding ? target : Long.MAX_VALUE;
  }

  /** Ends a hold. The next one begins only when all watches have reached the target. */
  void release() {
    holding = false;
  }

  /**
   * Advances after any change.
   *
   * @param requestProgress called for each watch that must report its progress
   * @param notify called with the revision of each notification to send now
   */
  void advance(Consumer<W> requestProgress, LongConsumer notify) {
    while (!requests.isEmpty() && behind.isEmpty()) {
      if (target == 0) {
        aim(Math.max(requests.element(), newest), requestProgress);
      } else if (target < newest) {
        holding = true;
        aim(newest, requestProgress);
      } else {
        long revision = target;
        newest = revision;
        target = 0;
        holding = false;
        while (!requests.isEmpty() && requests.element() <= revision) {
          requests.remove();
          notify.accept(revision);
        }
      }
    }
  }

  private void aim(long revision, Consumer<W> requestProgress) {
    target = revision;
    sent.forEach((watch, reached) -> {
      if (reached < revision) {
        behind.add(watch);
        requestProgress.accept(watch);
      }
    });
  }
}
