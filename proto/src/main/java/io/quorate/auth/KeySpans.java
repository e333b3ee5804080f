package io.quorate.auth;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A set of keys that consists of ranges. Adjacent and overlapping ranges are merged, so a covered range is always
 * within a single span. Immutable.
 */
final class KeySpans {
  private static final Bytes FIRST = Bytes.wrap(new byte[1]);
  private static final KeySpans NONE = new KeySpans(new TreeMap<>());

  private final NavigableMap<Bytes, KeyRange> byStart;

  private KeySpans(NavigableMap<Bytes, KeyRange> byStart) {
    this.byStart = byStart;
  }

  static KeySpans of(List<KeyRange> ranges) {
    if (ranges.isEmpty()) {
      return NONE;
    }
    List<KeyRange> sorted = new ArrayList<>(ranges);
    sorted.removeIf(KeyRange::isEmpty);
    sorted.sort(Comparator.comparing(KeyRange::start));
    NavigableMap<Bytes, KeyRange> joined = new TreeMap<>();
    KeyRange last = null;
    for (KeyRange range : sorted) {
      if (last != null && (last.isUnbounded() || range.start().compareTo(last.end()) <= 0)) {
        last = KeyRange.compareEnds(last.end(), range.end()) >= 0
            ? last
            : KeyRange.of(last.start(), range.end());
      } else {
        last = range;
      }
      joined.put(last.start(), last);
    }
    return new KeySpans(joined);
  }

  /** Returns the ranges of all keys that the set does not contain, in order. */
  List<KeyRange> complement() {
    List<KeyRange> gaps = new ArrayList<>();
    Bytes from = FIRST;
    for (KeyRange span : byStart.values()) {
      if (from.compareTo(span.start()) < 0) {
        gaps.add(KeyRange.of(from, span.start()));
      }
      if (span.isUnbounded()) {
        return gaps;
      }
      from = span.end();
    }
    gaps.add(KeyRange.of(from, Bytes.EMPTY));
    return gaps;
  }

  /** Returns whether the set contains every key of the range. */
  boolean covers(KeyRange requestedRange) {
    // Keys are never empty: the smallest possible key is a single zero byte.
    KeyRange range = requestedRange.start().isEmpty()
        ? KeyRange.of(FIRST, requestedRange.end())
        : requestedRange;
    return Optional.ofNullable(byStart.floorEntry(range.start()))
        .map(Map.Entry::getValue)
        .filter(span -> span.contains(range))
        .isPresent();
  }

  /** Returns the first part of the range that the set contains. */
  Optional<KeyRange> firstWithin(KeyRange range) {
    return Stream.concat(
            Stream.ofNullable(byStart.floorEntry(range.start())),
            Stream.ofNullable(byStart.higherEntry(range.start())))
        .map(Map.Entry::getValue)
        .filter(range::overlaps)
        .map(range::intersect)
        .findFirst();
  }
}
