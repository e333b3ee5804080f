package io.quorate.auth;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RangeSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The keys that some roles permit together. It only refers to the set of each role, so the users of
 * a large role share one copy. Immutable.
 */
record Reach(List<RangeSet> parts) {
  /** Returns whether the sets together contain every key of the range. */
  boolean covers(KeyRange range) {
    for (RangeSet part : parts) {
      if (part.covers(range)) {
        return true;
      }
    }
    return parts.size() > 1 && first(range).equals(Optional.of(range));
  }

  boolean overlaps(KeyRange range) {
    return parts.stream().anyMatch(part -> part.overlaps(range));
  }

  /** Returns the first keys of the range that the sets contain, up to the first gap. */
  Optional<KeyRange> first(KeyRange range) {
    return parts.stream()
        .flatMap(part -> Stream.ofNullable(part.first(range)))
        .min(Comparator.comparing(KeyRange::start))
        .map(
            found -> range.intersect(KeyRange.of(found.start(), extend(found.end(), range.end()))));
  }

  /** Returns the first key from this end on that no set contains, or any end beyond the limit. */
  private Bytes extend(Bytes from, Bytes limit) {
    Bytes end = from;
    for (boolean grew = true; grew; ) {
      grew = false;
      for (RangeSet part : parts) {
        KeyRange next =
            KeyRange.compareEnds(end, limit) < 0 ? part.first(KeyRange.single(end)) : null;
        if (next != null) {
          end = next.end();
          grew = true;
        }
      }
    }
    return end;
  }

  /** Returns the ranges of the keys from the given one on that no set contains, in key order. */
  List<KeyRange> gapsFrom(Bytes first) {
    RangeSet all = parts.size() == 1
        ? parts.get(0)
        : RangeSet.of(parts.stream().flatMap(part -> part.ranges().stream()).toList());
    return all.gapsFrom(first);
  }
}
