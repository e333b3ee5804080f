package io.quorate.memory;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether an account keeps refusing: it has refused in three different seconds of the last
 * minute. Pure. Not thread-safe.
 */
final class RefusalTracker {
  private static final int SECONDS_MIN = 3;
  private static final int WINDOW_SECONDS = 60;

  /** The last seconds in which the count has grown. */
  private final Deque<Long> seconds = new ArrayDeque<>(SECONDS_MIN + 1);

  private long counted;

  /** Records the account's refusals since its start. */
  void record(long refusals, long nowNanos) {
    long now = TimeUnit.NANOSECONDS.toSeconds(nowNanos);
    if (refusals > counted && !seconds.contains(now)) {
      seconds.add(now);
    }
    counted = refusals;
    while (!seconds.isEmpty()
        && (seconds.size() > SECONDS_MIN || now - seconds.element() > WINDOW_SECONDS)) {
      seconds.remove();
    }
  }

  boolean keepsRefusing() {
    return seconds.size() == SECONDS_MIN;
  }
}
