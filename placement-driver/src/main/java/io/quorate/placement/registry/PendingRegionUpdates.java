package io.quorate.placement.registry;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Holds new region descriptors that would leave a gap in the region map. They wait until the rest
 * of the replaced range is reported. At most one for each region. Not thread-safe; owned by the
 * {@link HeartbeatTracker}.
 */
final class PendingRegionUpdates {
  /**
   * A pending descriptor.
   *
   * @param children regions that were split from it, as its leader reports
   * @param sinceNanos when the region started to wait
   */
  record PendingDescriptor(RegionInfo region, List<RegionDescriptor> children, long sinceNanos) {
    RegionDescriptor descriptor() {
      return region.descriptor();
    }

    private Stream<KeyRange> owned() {
      return Stream.concat(Stream.of(descriptor()), children.stream()).map(RegionDescriptor::range);
    }
  }

  private final Map<RegionId, PendingDescriptor> updates = new LinkedHashMap<>();

  /**
   * Adds a descriptor and replaces pending ones of the same region or range. The caller has checked
   * that it is newer.
   */
  PendingDescriptor add(RegionInfo region, List<RegionDescriptor> children, long nowNanos) {
    RegionDescriptor now = region.descriptor();
    PendingDescriptor before = updates.get(now.id());
    updates.values().removeIf(other -> other.descriptor().range().overlaps(now.range()));
    PendingDescriptor pending =
        new PendingDescriptor(region, children, before == null ? nowNanos : before.sinceNanos());
    updates.put(now.id(), pending);
    return pending;
  }

  void remove(PendingDescriptor pending) {
    updates.remove(pending.descriptor().id(), pending);
  }

  boolean has(PendingDescriptor pending) {
    return pending.equals(updates.get(pending.descriptor().id()));
  }

  Optional<RegionInfo> region(RegionId id) {
    return Optional.ofNullable(updates.get(id)).map(PendingDescriptor::region);
  }

  List<PendingDescriptor> all() {
    return List.copyOf(updates.values());
  }

  /** Returns the pending descriptors of the region or its range. */
  List<RegionDescriptor> overlapping(RegionDescriptor region) {
    return updates.values().stream()
        .map(PendingDescriptor::descriptor)
        .filter(other -> other.id().equals(region.id()) || other.range().overlaps(region.range()))
        .toList();
  }

  /**
   * Returns the descriptors that can be added now, the oldest first. This is the descriptor alone,
   * or together with all that replace the same regions, if they cover the complete range of these
   * regions. Returns an empty list if a gap would remain.
   *
   * @param replaced returns the regions of the map that a descriptor would replace
   */
  List<PendingDescriptor> ready(
      PendingDescriptor pending, Function<RegionDescriptor, List<RegionDescriptor>> replaced) {
    if (cover(List.of(pending), replaced.apply(pending.descriptor()))) {
      return List.of(pending);
    }
    Set<PendingDescriptor> together = new LinkedHashSet<>(List.of(pending));
    Set<RegionDescriptor> leaving = new LinkedHashSet<>(replaced.apply(pending.descriptor()));
    boolean grows = true;
    while (grows) {
      grows = false;
      for (PendingDescriptor other : updates.values()) {
        boolean meets = leaving.stream()
            .anyMatch(region -> region.range().overlaps(other.descriptor().range()));
        if (meets && together.add(other)) {
          leaving.addAll(replaced.apply(other.descriptor()));
          grows = true;
        }
      }
    }
    return cover(together, leaving)
        ? together.stream()
            .sorted(Comparator.comparingLong(one -> one.descriptor().epoch().version()))
            .toList()
        : List.of();
  }

  private static boolean cover(
      Collection<PendingDescriptor> updates, Collection<RegionDescriptor> leaving) {
    List<KeyRange> owned =
        new ArrayList<>(updates.stream().flatMap(PendingDescriptor::owned).toList());
    owned.sort(Comparator.comparing(KeyRange::start));
    return leaving.stream().allMatch(region -> covers(owned, region.range()));
  }

  private static boolean covers(List<KeyRange> sorted, KeyRange range) {
    Bytes at = range.start();
    for (KeyRange one : sorted) {
      if (one.contains(at)) {
        at = one.end();
        if (KeyRange.compareEnds(at, range.end()) >= 0) {
          return true;
        }
      }
    }
    return false;
  }
}
