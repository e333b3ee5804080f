package io.quorate.client.watch;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Lets a burst of new watches wait in the client, so that the stores create only a few at a time. Owned by {@link
 * WatchClient}, and confined to its loop.
 *
 * @param <W> a watch
 */
final class WatchStarts<W> {
  static final int WINDOW = 256;

  private record Start<W>(W watch, Runnable begin) {}

  private final Set<W> starting = new HashSet<>();
  private final TreeMap<Long, Start<W>> waiting = new TreeMap<>();
  private final Map<W, Long> places = new HashMap<>();
  private long lastPlace;
  private long lastPlaceAtTick;

  /** Watches up to this place have waited for a whole tick. */
  private long overdue;

  void add(W watch, Runnable begin) {
    places.put(watch, ++lastPlace);
    waiting.put(lastPlace, new Start<>(watch, begin));
    startWaiting();
  }

  /** Called when a store has responded to the watch, or it has ended. Returns whether others can start now. */
  boolean remove(W watch) {
    Long place = places.remove(watch);
    if (place != null) {
      waiting.remove(place);
    }
    return starting.remove(watch) && !waiting.isEmpty();
  }

  /** Frees the window, so that watches of an unavailable region do not hold up the others. */
  void tick() {
    overdue = lastPlaceAtTick;
    lastPlaceAtTick = lastPlace;
    starting.clear();
    startWaiting();
  }

  void startWaiting() {
    while (starting.size() < WINDOW && !waiting.isEmpty()) {
      // In a standing queue the newest go first: the callers of the oldest are about to give up.
      Start<W> next = (waiting.firstKey() <= overdue
              ? waiting.pollLastEntry()
              : waiting.pollFirstEntry())
          .getValue();
      places.remove(next.watch());
      starting.add(next.watch());
      next.begin().run();
    }
  }
}
