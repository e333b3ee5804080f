package io.quorate.region.mvcc;

import java.util.List;
import java.util.Optional;

/** Builds the result of one range read from the live keys of a scan. Not thread-safe. */
interface RangeCollector {
  /**
   * Adds the current key of the scan, which must be live.
   *
   * @return whether later keys can still change the result
   */
  boolean add(KeyCursor scan);

  /** Whether later keys can change the count alone. */
  default boolean onlyCounts() {
    return false;
  }

  /** Takes so many live keys at once, after which none follow; only if {@link #onlyCounts}. */
  default void addCount(long keys) {
    throw new IllegalStateException("the keys must be added one by one");
  }

  /** Returns the {@link KeyVersion#weight} of the keys that are kept so far. */
  long weight();

  /** Returns the result, or empty if it exceeds the bounds. */
  Optional<RangeResult> result();

  static RangeCollector of(RangeQuery query, MvccReader.Bounds bounds) {
    if (query.countOnly()) {
      return new Counter();
    }
    return query.needsSort()
        ? new SortingCollector(query, bounds)
        : new KeyOrderCollector(query, bounds);
  }

  /** Counts the keys and returns none of them. */
  final class Counter implements RangeCollector {
    private long count;

    @Override
    public boolean add(KeyCursor scan) {
      count++;
      return true;
    }

    @Override
    public boolean onlyCounts() {
      return true;
    }

    @Override
    public void addCount(long keys) {
      count += keys;
    }

    @Override
    public long weight() {
      return 0;
    }

    @Override
    public Optional<RangeResult> result() {
      return Optional.of(new RangeResult(List.of(), false, count));
    }
  }
}
