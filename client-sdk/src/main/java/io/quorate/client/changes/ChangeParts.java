package io.quorate.client.changes;

import io.quorate.client.placement.Located;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Divides a key range among several feeds. Each feed has its own order. Pure. */
public final class ChangeParts {
  private ChangeParts() {}

  /**
   * Divides a range at region boundaries into parts of about the same size.
   *
   * @param regions from {@link io.quorate.client.placement.PlacementClient#listRegions}
   * @param count maximum number of parts; there are fewer if the range has fewer regions
   * @return the parts in key order; together they are the range
   */
  public static List<KeyRange> split(KeyRange range, List<Located> regions, int count) {
    if (count < 1) {
      throw new IllegalArgumentException("a range has at least 1 part, not " + count);
    }
    TreeMap<Bytes, Long> sizes = new TreeMap<>();
    sizes.put(range.start(), 0L);
    for (Located each : regions) {
      if (each.region().range().overlaps(range)) {
        Bytes start = each.region().range().intersect(range).start();
        // An empty region counts, too: otherwise a new cluster would not be divided.
        sizes.merge(start, each.approximateBytes() + 1, Long::sum);
      }
    }
    List<KeyRange> parts = new ArrayList<>();
    Bytes from = range.start();
    for (Bytes end :
        boundaries(new ArrayList<>(sizes.keySet()), new ArrayList<>(sizes.values()), count)) {
      parts.add(KeyRange.of(from, end));
      from = end;
    }
    parts.add(KeyRange.of(from, range.end()));
    return parts;
  }

  private static List<Bytes> boundaries(List<Bytes> starts, List<Long> sizes, int count) {
    List<Bytes> splitKeys = new ArrayList<>();
    int parts = Math.min(count, starts.size());
    long left = sizes.stream().mapToLong(Long::longValue).sum();
    long part = 0;
    for (int i = 0; i < starts.size() && parts > 1; i++) {
      if (i > 0 && (part >= left / parts || starts.size() - i < parts)) {
        splitKeys.add(starts.get(i));
        left -= part;
        part = 0;
        parts--;
      }
      part += sizes.get(i);
    }
    return splitKeys;
  }
}
