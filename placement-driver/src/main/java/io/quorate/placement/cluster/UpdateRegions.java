package io.quorate.placement.cluster;

import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Updates regions whose range or members changed according to their heartbeats.
 * {@link StaleRegionCheck} decides about each region separately.
 *
 * @param regions in the order in which they were reported
 */
public record UpdateRegions(List<RegionDescriptor> regions) implements PlacementRecord {
  public UpdateRegions {
    regions = List.copyOf(regions);
  }

  @Override
  public ReplayResult replay(ClusterImage image) {
    List<String> refusals = new ArrayList<>();
    // Copy the map once and share one index: a copy for each region would be quadratic.
    SortedMap<RegionId, RegionDescriptor> byId = new TreeMap<>(image.regions());
    TreeMap<Bytes, RegionDescriptor> byStart = new TreeMap<>();
    byId.values().forEach(known -> byStart.put(known.range().start(), known));
    for (RegionDescriptor region : regions) {
      List<RegionDescriptor> overlapping = overlapping(region, byId, byStart);
      Optional<String> refusal = StaleRegionCheck.refusal(region, overlapping);
      if (refusal.isPresent()) {
        refusals.add(refusal.get());
        continue;
      }
      for (RegionDescriptor other : overlapping) {
        byId.remove(other.id());
        byStart.remove(other.range().start());
      }
      byId.put(region.id(), region);
      byStart.put(region.range().start(), region);
    }
    ClusterImage now = image.withRegions(byId);
    return refusals.isEmpty()
        ? ReplayResult.done(now)
        : ReplayResult.refused(now, ProposalResult.Reason.STALE, String.join("; ", refusals));
  }

  /** Returns the previous descriptor of the region and all regions that overlap it. */
  private static List<RegionDescriptor> overlapping(
      RegionDescriptor region,
      SortedMap<RegionId, RegionDescriptor> byId,
      TreeMap<Bytes, RegionDescriptor> byStart) {
    List<RegionDescriptor> overlapping = new ArrayList<>();
    Bytes from = byStart.floorKey(region.range().start());
    for (RegionDescriptor other :
        byStart.tailMap(from == null ? region.range().start() : from).values()) {
      if (!region.range().isUnbounded()
          && other.range().start().compareTo(region.range().end()) >= 0) {
        break;
      }
      if (other.range().overlaps(region.range()) && !other.id().equals(region.id())) {
        overlapping.add(other);
      }
    }
    RegionDescriptor same = byId.get(region.id());
    if (same != null) {
      overlapping.add(same);
    }
    return overlapping;
  }
}
