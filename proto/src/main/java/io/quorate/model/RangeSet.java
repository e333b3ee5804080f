package io.quorate.model;

import io.quorate.api.Internal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of keys that consists of ranges. Ranges that overlap or touch are merged. Threads may share
 * it only for reading.
 *
 * @hidden
 */
@Internal
public final class RangeSet {
  private final TreeMap<Bytes, KeyRange> byStart = new TreeMap<>();

  public static RangeSet of(Collection<KeyRange> ranges) {
    RangeSet set = new RangeSet();
    ranges.forEach(set::add);
    return set;
  }

  public void add(KeyRange range) {
    if (range.isEmpty()) {
      return;
    }
    Map.Entry<Bytes, KeyRange> below = byStart.floorEntry(range.start());
    Bytes start = below != null && reaches(below.getValue().end(), range.start())
        ? below.getKey()
        : range.start();
    Bytes end = range.end();
    for (var next = byStart.ceilingEntry(start);
        next != null && reaches(end, next.getKey());
        next = byStart.ceilingEntry(start)) {
      byStart.remove(next.getKey());
      end =
          KeyRange.compareEnds(next.getValue().end(), end) > 0 ? next.getValue().end() : end;
    }
    byStart.put(start, KeyRange.of(start, end));
  }

  private static boolean reaches(Bytes end, Bytes start) {
    return end.isEmpty() || start.compareTo(end) <= 0;
  }

  /** Returns whether the set contains every key of the range. */
  public boolean covers(KeyRange range) {
    Map.Entry<Bytes, KeyRange> below = byStart.floorEntry(range.start());
    return below != null && below.getValue().contains(range);
  }

  /**
   * Returns the ranges of the keys from the given one on that the set does not contain, in key
   * order.
   */
  public List<KeyRange> gapsFrom(Bytes first) {
    List<KeyRange> gaps = new ArrayList<>();
    Bytes from = first;
    for (KeyRange range : byStart.values()) {
      if (from.compareTo(range.start()) < 0) {
        gaps.add(KeyRange.of(from, range.start()));
      }
      if (range.isUnbounded()) {
        return gaps;
      }
      from = range.end().compareTo(from) > 0 ? range.end() : from;
    }
    gaps.add(KeyRange.of(from, Bytes.EMPTY));
    return gaps;
  }

  /** Returns the first range of the set that overlaps the given one. */
  public @Nullable KeyRange first(KeyRange range) {
    Map.Entry<Bytes, KeyRange> below = byStart.floorEntry(range.start());
    if (below != null && below.getValue().overlaps(range)) {
      return below.getValue();
    }
    Map.Entry<Bytes, KeyRange> above = byStart.higherEntry(range.start());
    return above != null && above.getValue().overlaps(range) ? above.getValue() : null;
  }

  public boolean overlaps(KeyRange range) {
    return first(range) != null;
  }

  /** Returns the ranges in key order. */
  public List<KeyRange> ranges() {
    return List.copyOf(byStart.values());
  }
}
