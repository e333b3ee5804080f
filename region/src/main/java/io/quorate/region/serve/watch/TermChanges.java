package io.quorate.region.serve.watch;

import io.quorate.model.RegionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The regions whose replicas on this store have most recently raised their terms or stopped. Not
 * thread-safe.
 */
final class TermChanges {
  static final int KEPT = 1024;

  private final RegionId[] regions = new RegionId[KEPT];
  private final long first;
  private long position;

  /** @param first random, so that a position of another process is not mistaken for one of this */
  TermChanges(long first) {
    this.first = first;
    this.position = first;
  }

  void add(RegionId region) {
    regions[Math.floorMod(position++, KEPT)] = region;
  }

  /** Returns the position of the next change. */
  long position() {
    return position;
  }

  /** Returns all changes from a position on; empty if they are not known. */
  Optional<List<RegionId>> since(long from) {
    if (from < Math.max(first, position - KEPT) || from > position) {
      return Optional.empty();
    }
    List<RegionId> changed = new ArrayList<>();
    for (long at = from; at < position; at++) {
      changed.add(regions[Math.floorMod(at, KEPT)]);
    }
    return Optional.of(changed);
  }
}
