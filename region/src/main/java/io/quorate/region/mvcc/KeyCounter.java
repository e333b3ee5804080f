package io.quorate.region.mvcc;

/**
 * Counts the live keys of a range as of a revision; can stop and go on later. Used by one thread at
 * a time.
 */
public interface KeyCounter {
  /**
   * Counts on.
   *
   * @param keys to look at, about, before it stops
   * @return whether the count is complete
   */
  boolean advance(int keys);

  /** The keys counted so far. */
  long count();
}
