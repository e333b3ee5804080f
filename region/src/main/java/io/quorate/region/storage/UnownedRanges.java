package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.storage.column.RegionColumnRanges;
import io.quorate.region.storage.column.RegionColumnRanges.FamilySlice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Lists the parts of the shared column families that belong to no replica of the store. Stateless.
 */
final class UnownedRanges {
  private UnownedRanges() {}

  static List<FamilySlice> of(SharedStore store) {
    List<RegionDescriptor> regions = store.regions();
    List<KeyRange> owned =
        new ArrayList<>(regions.stream().map(RegionDescriptor::range).toList());
    store.replicas().values().forEach(installing -> owned.addAll(installing.ranges()));
    List<FamilySlice> slices = new ArrayList<>();
    for (KeyRange gap : gaps(owned)) {
      slices.addAll(RegionColumnRanges.byKey(gap));
      slices.addAll(RegionColumnRanges.optional(store.database(), gap));
    }
    long first = 0;
    for (long id : regions.stream().map(region -> region.id().value()).sorted().toList()) {
      if (first < id) {
        slices.add(RegionColumnRanges.changes(first, id));
      }
      first = id + 1;
    }
    slices.add(RegionColumnRanges.changes(first, Long.MAX_VALUE));
    return slices;
  }

  /** Returns the ranges between the given ones, which may overlap. */
  static List<KeyRange> gaps(List<KeyRange> ranges) {
    List<KeyRange> gaps = new ArrayList<>();
    Bytes from = Bytes.EMPTY;
    for (KeyRange range :
        ranges.stream().sorted(Comparator.comparing(KeyRange::start)).toList()) {
      if (from.compareTo(range.start()) < 0) {
        gaps.add(new KeyRange(from, range.start()));
      }
      if (range.isUnbounded()) {
        return gaps;
      }
      from = from.compareTo(range.end()) < 0 ? range.end() : from;
    }
    gaps.add(new KeyRange(from, Bytes.EMPTY));
    return gaps;
  }
}
