package io.quorate.region.storage;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets a reader detect whether its region was written during the read. The sequence is odd while a
 * write is in progress, and different after it. Only the region's apply thread changes it; any
 * thread may read it.
 */
final class ApplySequence {
  private final AtomicLong sequence = new AtomicLong();

  /** Called before the write becomes visible. */
  void begin() {
    sequence.incrementAndGet();
  }

  /** Called after the cache contains the written versions. */
  void end() {
    sequence.incrementAndGet();
  }

  /** Returns the mark that a reader must take before it reads. */
  long mark() {
    return sequence.get();
  }

  /** Returns whether everything read since the mark is still the newest state. */
  boolean isUnchanged(long mark) {
    return (mark & 1) == 0 && sequence.get() == mark;
  }
}
