package io.quorate.placement.recovery;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RangeSet;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.ReplicaReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the keys of which the stores that are not lost have data, in whichever region and state. A
 * member that has not reported may have its region's keys. Immutable.
 *
 * @hidden
 */
@Internal
public final class StoredKeys {
  private record Copy(StoreId store, RegionId region, KeyRange range) {}

  private final List<Copy> reported = new ArrayList<>();
  private final RangeSet possible = new RangeSet();

  /**
   * @param regions the regions that PD knows
   * @param reports by region and store
   */
  public StoredKeys(
      Collection<RegionDescriptor> regions,
      Set<StoreId> lost,
      Map<RegionId, Map<StoreId, ReplicaReport>> reports) {
    reports.forEach((region, byStore) -> byStore.forEach((store, report) -> {
      if (!lost.contains(store)) {
        range(report).ifPresent(range -> reported.add(new Copy(store, region, range)));
        report.getChildrenList().forEach(child -> possible.add(Wire.range(child.getRange())));
      }
    }));
    reported.forEach(copy -> possible.add(copy.range()));
    for (RegionDescriptor region : regions) {
      Set<StoreId> responded = reports.getOrDefault(region.id(), Map.of()).keySet();
      if (region.peers().stream()
          .anyMatch(peer -> !lost.contains(peer.store()) && !responded.contains(peer.store()))) {
        possible.add(region.range());
      }
    }
  }

  /** A replica that names its region never counts as empty. */
  private static Optional<KeyRange> range(ReplicaReport report) {
    if (report.hasStoredRange()) {
      return Optional.of(Wire.range(report.getStoredRange()));
    }
    return report.hasRegion()
        ? Optional.of(Wire.range(report.getRegion().getRange()))
        : Optional.empty();
  }

  /** Returns the keys that none of the stores has, in key order. */
  public List<KeyRange> missing() {
    return possible.gapsFrom(Bytes.EMPTY);
  }

  /** Lets the note of a region that is {@code GONE} name a store that still has keys of it. */
  public StuckRegion annotate(StuckRegion region) {
    if (region.state() != StuckRegion.State.GONE) {
      return region;
    }
    return reported.stream()
        .filter(copy -> copy.range().overlaps(region.region().range()))
        .findFirst()
        .map(copy -> new StuckRegion(
            region.region(),
            region.state(),
            region.survivors(),
            region.writesMayBeLost(),
            "no replica can continue, but store " + copy.store()
                + " has keys of this range in its replica of region " + copy.region()
                + ": keep its directory",
            region.order()))
        .orElse(region);
  }
}
