package io.quorate.soak.check;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import java.util.ArrayList;
import java.util.List;

/**
 * Result of a check that each key belongs to exactly one region of a region map. Immutable.
 *
 * @param holes ranges without a region
 * @param overlaps descriptions of neighbouring regions that overlap
 */
public record Tiling(List<KeyRange> holes, List<String> overlaps) {
  public Tiling {
    holes = List.copyOf(holes);
    overlaps = List.copyOf(overlaps);
  }

  /**
   * Checks a region map.
   *
   * @param regions complete map, ordered by start key
   */
  public static Tiling of(List<RegionDescriptor> regions) {
    List<KeyRange> holes = new ArrayList<>();
    List<String> overlaps = new ArrayList<>();
    Bytes reached = Bytes.EMPTY;
    boolean ended = false;
    RegionDescriptor before = null;
    for (RegionDescriptor region : regions) {
      Bytes start = region.range().start();
      if (before != null && (ended || start.compareTo(reached) < 0)) {
        overlaps.add(before + " and " + region);
      } else if (start.compareTo(reached) > 0) {
        holes.add(KeyRange.of(reached, start));
      }
      if (!ended && (region.range().isUnbounded() || region.range().end().compareTo(reached) > 0)) {
        reached = region.range().end();
        ended = region.range().isUnbounded();
      }
      before = region;
    }
    if (!ended) {
      holes.add(KeyRange.of(reached, Bytes.EMPTY));
    }
    return new Tiling(holes, overlaps);
  }
}
