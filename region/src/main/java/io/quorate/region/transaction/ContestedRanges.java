package io.quorate.region.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.KeyRange;
import java.util.HashMap;
import java.util.Map;

/**
 * The ranges of a region in which writers wait for yielding read locks. No further such locks are
 * taken there, since a reader could otherwise always hold one. Callers pass the time. Thread-safe.
 */
public final class ContestedRanges {
  /** Further writers wait as for other locks, until these are served. */
  private static final int RANGES_MAX = 256;

  @GuardedBy("this")
  private final Map<KeyRange, Long> untilNanos = new HashMap<>();

  public synchronized void add(KeyRange range, long until, long now) {
    expire(now);
    if (untilNanos.size() < RANGES_MAX || untilNanos.containsKey(range)) {
      untilNanos.merge(range, until, (one, other) -> one - other > 0 ? one : other);
    }
  }

  public synchronized boolean overlaps(KeyRange range, long now) {
    expire(now);
    return untilNanos.keySet().stream().anyMatch(range::overlaps);
  }

  @GuardedBy("this")
  private void expire(long now) {
    untilNanos.values().removeIf(until -> now - until >= 0);
  }
}
