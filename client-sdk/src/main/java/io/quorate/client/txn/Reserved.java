package io.quorate.client.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RangeSet;
import java.util.Comparator;
import java.util.List;

/**
 * The keys that an attempt reserves. Immutable.
 *
 * @param ranges all that it reads or writes, in key order
 * @param written the part that it may write. It shares the rest with other readers
 */
record Reserved(List<KeyRange> ranges, List<KeyRange> written) {
  static final Reserved NOTHING = new Reserved(List.of(), List.of());

  /** Maximum number of ranges. Part of the protocol. */
  private static final int RANGES_MAX = 1024;

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  /**
   * Adds the keys of a failed run. Those of earlier runs stay, since the next one may take their
   * path again. Wide ranges and the lost key always fit first.
   */
  Reserved with(ConflictException met) {
    RangeSet all = RangeSet.of(ranges);
    met.accessed().forEach(all::add);
    RangeSet writes = RangeSet.of(written);
    met.written().forEach(writes::add);
    Bytes lost = met.conflict().contended();
    List<KeyRange> kept = all.ranges().stream()
        .sorted(Comparator.comparing(range -> range.isSingle() && !range.contains(lost)))
        .limit(RANGES_MAX)
        .sorted(Comparator.comparing(KeyRange::start))
        .toList();
    List<KeyRange> keptWrites =
        writes.ranges().stream().filter(RangeSet.of(kept)::covers).toList();
    return new Reserved(
        kept,
        keptWrites.size() <= RANGES_MAX
            ? keptWrites
            : kept.stream().filter(writes::overlaps).toList());
  }

  /** Returns the written keys within these ranges of one region. */
  List<KeyRange> writtenIn(List<KeyRange> part) {
    KeyRange span = KeyRange.of(part.get(0).start(), part.get(part.size() - 1).end());
    return written.stream().filter(span::overlaps).map(span::intersect).toList();
  }
}
