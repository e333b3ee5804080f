package io.quorate.region.lease;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RangeSet;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The stored form of a {@link RangeSet}: immutable, and of limited size.
 *
 * @param ranges in key order; no range overlaps or touches the next
 */
public record KeyRanges(List<KeyRange> ranges) {
  public static final KeyRanges NONE = new KeyRanges(List.of());

  /**
   * Maximum number of ranges. Beyond it the first ranges are combined, and the set grows by the
   * keys between them.
   */
  public static final int MAX_RANGES = 256;

  public KeyRanges {
    ranges = List.copyOf(ranges);
  }

  public static KeyRanges of(KeyRange range) {
    return NONE.with(range);
  }

  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  public boolean contains(Bytes key) {
    return ranges.stream().anyMatch(range -> range.contains(key));
  }

  /** Returns whether one of the ranges contains the whole given range. */
  public boolean contains(KeyRange range) {
    return ranges.stream().anyMatch(own -> own.contains(range));
  }

  /** Returns the set with the keys of the range added; this set if it already contains them. */
  public KeyRanges with(KeyRange range) {
    if (range.isEmpty() || contains(range)) {
      return this;
    }
    List<KeyRange> sorted = new ArrayList<>(ranges);
    sorted.add(range);
    sorted.sort(Comparator.comparing(KeyRange::start));
    RangeSet joined = RangeSet.of(sorted);
    int surplus = sorted.size() - MAX_RANGES;
    if (surplus > 0) {
      joined.add(KeyRange.of(sorted.get(0).start(), sorted.get(surplus).end()));
    }
    return new KeyRanges(joined.ranges());
  }

  /** Returns the union of both sets. */
  public KeyRanges unite(KeyRanges other) {
    KeyRanges united = this;
    for (KeyRange range : other.ranges) {
      united = united.with(range);
    }
    return united;
  }

  void write(ByteWriter out) {
    out.putVarint(ranges.size());
    ranges.forEach(range -> out.putBytes(range.start()).putBytes(range.end()));
  }

  static KeyRanges read(ByteReader in) {
    int count = in.takeCount();
    List<KeyRange> ranges = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      ranges.add(new KeyRange(in.takeBytes(), in.takeBytes()));
    }
    return new KeyRanges(ranges);
  }

  int weight() {
    return ranges.stream()
        .mapToInt(range -> 4 + range.start().length() + range.end().length())
        .sum();
  }
}
