package io.quorate.soak.load;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Records the periods in which a region may have lost its leader: a fault until the cluster had
 * time to recover, and a change of regions until its end. Thread-safe.
 */
public final class Disturbances {
  private static final long IN_PROGRESS = Long.MAX_VALUE;

  /** Start and end of each period, in nanoseconds. */
  private final List<long[]> windows = new ArrayList<>();

  /** Starts a period. The returned task ends it. */
  public synchronized Runnable begin() {
    long[] window = {System.nanoTime(), IN_PROGRESS};
    windows.add(window);
    return () -> end(window);
  }

  private synchronized void end(long[] window) {
    window[1] = System.nanoTime();
  }

  /**
   * Returns the end of the last period, but at least the given time. Returns empty during a period.
   */
  public synchronized OptionalLong calmSince(long nanos) {
    long calm = nanos;
    for (long[] window : windows) {
      if (window[1] == IN_PROGRESS) {
        return OptionalLong.empty();
      }
      calm = window[1] - calm > 0 ? window[1] : calm;
    }
    return OptionalLong.of(calm);
  }

  /** Returns the number of periods that were active at that time or started later. */
  public synchronized int since(long nanos) {
    return (int) windows.stream()
        .filter(window -> window[1] == IN_PROGRESS || window[1] - nanos >= 0)
        .count();
  }
}
