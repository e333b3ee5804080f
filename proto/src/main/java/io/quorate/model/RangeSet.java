package io.quorate.model;

import io.quorate.api.Internal;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of keys that consists of ranges. Overlapping ranges are merged. Not thread-safe.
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
    KeyRange merged = range;
    for (KeyRange other = first(merged); other != null; other = first(merged)) {
      byStart.remove(other.start());
      merged = KeyRange.of(
          other.start().compareTo(merged.start()) < 0 ? other.start() : merged.start(),
          KeyRange.compareEnds(other.end(), merged.end()) > 0 ? other.end() : merged.end());
    }
    byStart.put(merged.start(), merged);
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
