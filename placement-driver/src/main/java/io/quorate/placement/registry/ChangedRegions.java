package io.quorate.placement.registry;

import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Collects the regions whose health must be evaluated again. Not thread-safe. */
final class ChangedRegions {
  private Set<RegionId> regions = new HashSet<>();
  private boolean taken;
  private Set<StoreId> up = Set.of();
  private List<StoreId> full = List.of();

  void add(RegionId region) {
    if (taken) {
      regions.add(region);
    }
  }

  /**
   * Returns the regions that were added since the last call. Empty if any region may have changed:
   * at the first call, and if other stores are up or full than at the last one.
   */
  Optional<Set<RegionId>> take(Set<StoreId> nowUp, List<StoreId> nowFull) {
    Optional<Set<RegionId>> changed =
        taken && nowUp.equals(up) && nowFull.equals(full) ? Optional.of(regions) : Optional.empty();
    regions = new HashSet<>();
    taken = true;
    up = nowUp;
    full = nowFull;
    return changed;
  }
}
