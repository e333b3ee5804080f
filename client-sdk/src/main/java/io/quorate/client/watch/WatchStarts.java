package io.quorate.client.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.memory.ShrinkingMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Lets a burst of new watches wait in the client, so that the stores create only a few at a time. A
 * waiting watch costs the client's loop nothing, so a flood of them does not delay those that have
 * begun. Owned by {@link WatchClient}. Thread-safe.
 *
 * @param <W> a watch
 */
final class WatchStarts<W> {
  static final int WINDOW = 256;

  private record Start<W>(W watch, Runnable begin) {}

  private final Executor loop;

  @GuardedBy("this")
  private final Set<W> starting = new HashSet<>();

  @GuardedBy("this")
  private final TreeMap<Long, Start<W>> waiting = new TreeMap<>();

  @GuardedBy("this")
  private final Map<W, Long> places = new ShrinkingMap<>();

  @GuardedBy("this")
  private long lastPlace;

  @GuardedBy("this")
  private long lastPlaceAtTick;

  /** Watches up to this place have waited for a whole tick. */
  @GuardedBy("this")
  private long overdue;

  @GuardedBy("this")
  private boolean scheduled;

  @GuardedBy("this")
  private boolean closed;

  /** @param loop begins the watches */
  WatchStarts(Executor loop) {
    this.loop = loop;
  }

  /** Has the watch begun in its turn. Returns false after {@link #close}. */
  synchronized boolean add(W watch, Runnable begin) {
    if (closed) {
      return false;
    }
    places.put(watch, ++lastPlace);
    waiting.put(lastPlace, new Start<>(watch, begin));
    schedule();
    return true;
  }

  /** Removes a waiting watch, which then never begins. Returns false if it does not wait. */
  synchronized boolean withdraw(W watch) {
    Long place = places.remove(watch);
    return place != null && waiting.remove(place) != null;
  }

  /** Called when a store has responded to the watch, or it has ended. */
  synchronized void onStarted(W watch) {
    starting.remove(watch);
    schedule();
  }

  /** Frees the window, so that watches of an unavailable region do not hold up the others. */
  synchronized void tick() {
    overdue = lastPlaceAtTick;
    lastPlaceAtTick = lastPlace;
    starting.clear();
    schedule();
  }

  /** Removes and returns the waiting watches. */
  synchronized List<W> close() {
    closed = true;
    List<W> left = List.copyOf(places.keySet());
    places.clear();
    waiting.clear();
    return left;
  }

  @GuardedBy("this")
  private boolean canStart() {
    return starting.size() < WINDOW && !waiting.isEmpty();
  }

  @GuardedBy("this")
  private void schedule() {
    if (!scheduled && canStart()) {
      scheduled = true;
      loop.execute(this::startWaiting);
    }
  }

  private void startWaiting() {
    for (Start<W> next = takeNext(); next != null; next = takeNext()) {
      next.begin().run();
    }
  }

  private synchronized @Nullable Start<W> takeNext() {
    scheduled = false;
    if (!canStart()) {
      return null;
    }
    // In a standing queue the newest go first: the callers of the oldest are about to give up.
    Start<W> next = (waiting.firstKey() <= overdue
            ? waiting.pollLastEntry()
            : waiting.pollFirstEntry())
        .getValue();
    places.remove(next.watch());
    starting.add(next.watch());
    return next;
  }
}
