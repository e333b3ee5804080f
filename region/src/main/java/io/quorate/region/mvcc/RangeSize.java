package io.quorate.region.mvcc;

import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * The size of a range read's result, found without building it.
 *
 * @param keys number of keys in the result
 * @param weight sum of their {@link KeyVersion#weight}
 * @param peak least {@link MvccReader.Bounds#bytes} that hold the result at any time of the read
 */
public record RangeSize(long keys, long weight, long peak) {
  /** A key among the first ones of a sorted read, with the value only if it is sorted by that. */
  private record Candidate(KeyVersion sortKey, long weight, long shownWeight) {}

  /**
   * Measures a read that returns keys. Only a sorted read with a limit keeps its candidates in
   * memory.
   *
   * @param maxBytes the peak above which the read is given up; the other numbers are then
   *     incomplete
   */
  public static RangeSize measure(
      VersionSource source, RangeQuery query, long revision, long maxBytes) {
    if (query.range().isSingle()) {
      long weight = MvccReader.range(
              source, query, revision, new MvccReader.Bounds(Long.MAX_VALUE, false))
          .orElseThrow()
          .items()
          .stream()
          .mapToLong(KeyVersion::weight)
          .sum();
      return new RangeSize(weight == 0 ? 0 : 1, weight, weight);
    }
    try (KeyCursor scan = query.scan(source, query.range(), revision)) {
      return measure(scan, query, query.needsSort(), maxBytes);
    }
  }

  /**
   * Returns the {@link #peak} of a read that sorts the keys of an ascending scan, or any number
   * above {@code maxBytes}.
   */
  public static long peakOfSort(
      VersionSource source, RangeQuery query, long revision, long maxBytes) {
    try (KeyCursor scan = source.keyCursor(query.range(), revision, query.needsValues())) {
      return measure(scan, query, /* sorts= */ true, maxBytes).peak();
    }
  }

  private static RangeSize measure(KeyCursor scan, RangeQuery query, boolean sorts, long maxBytes) {
    long limit = query.limit() > 0 ? query.limit() : Long.MAX_VALUE;
    boolean replaces = sorts && query.limit() > 0;
    PriorityQueue<Candidate> candidates = new PriorityQueue<>(
        Comparator.comparing(Candidate::sortKey, SortingCollector.order(query).reversed()));
    long keys = 0;
    long shown = 0;
    long held = 0;
    long peak = 0;
    while (peak <= maxBytes && (replaces || keys < limit) && scan.next()) {
      Version version = scan.isLive() ? scan.version() : Version.NONE;
      if (!version.isLive() || !query.accepts(version)) {
        continue;
      }
      Candidate next = candidate(new KeyVersion(scan.key(), version), query);
      keys++;
      shown += next.shownWeight();
      held += next.weight();
      if (replaces) {
        candidates.add(next);
      }
      if (keys > limit) {
        Candidate last = candidates.remove();
        keys--;
        shown -= last.shownWeight();
        held -= last.weight();
      }
      peak = Math.max(peak, held);
    }
    return new RangeSize(keys, shown, peak);
  }

  private static Candidate candidate(KeyVersion kv, RangeQuery query) {
    long shown = MvccReader.shown(kv.key(), kv.version(), query).weight();
    return new Candidate(
        query.target() == RangeQuery.Target.VALUE
            ? kv
            : new KeyVersion(kv.key(), kv.version().withoutValue()),
        query.isSorted() ? kv.weight() : shown,
        shown);
  }
}
