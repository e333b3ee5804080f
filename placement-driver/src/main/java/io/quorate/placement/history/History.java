package io.quorate.placement.history;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * GC barriers and the times of revisions. Immutable; part of the persistent cluster state.
 *
 * @param gcBarriers by name
 * @param times maps times to revisions
 * @param nonce identifies the last request that compacted; 0 for an automatic compaction
 */
public record History(SortedMap<String, GcBarrier> gcBarriers, TimeMap times, long nonce) {
  public static final History EMPTY = new History(new TreeMap<>(), TimeMap.EMPTY, 0);

  public History {
    gcBarriers = Collections.unmodifiableSortedMap(new TreeMap<>(gcBarriers));
  }

  /**
   * Returns the GC safe point: the compacted revision or the lowest barrier, whichever is lower.
   */
  public long gcSafePoint(long compacted) {
    return gcBarriers.values().stream().mapToLong(GcBarrier::revision).reduce(compacted, Math::min);
  }

  /** Estimates the heap of the barriers. */
  public long barrierHeapBytes() {
    return gcBarriers.values().stream().mapToLong(GcBarrier::heapBytes).sum();
  }

  public History with(GcBarrier gcBarrier) {
    SortedMap<String, GcBarrier> all = new TreeMap<>(gcBarriers);
    all.put(gcBarrier.name(), gcBarrier);
    return new History(all, times, nonce);
  }

  public History without(String name) {
    SortedMap<String, GcBarrier> all = new TreeMap<>(gcBarriers);
    all.remove(name);
    return new History(all, times, nonce);
  }

  public History with(TimeMap map) {
    return new History(gcBarriers, map, nonce);
  }

  public History compactedBy(long newNonce) {
    return new History(gcBarriers, times, newNonce);
  }
}
