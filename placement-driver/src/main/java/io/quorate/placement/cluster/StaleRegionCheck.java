package io.quorate.placement.cluster;

import io.quorate.model.RegionDescriptor;
import java.util.Optional;

/**
 * Decides which of two overlapping region descriptors is newer: the higher version owns the keys,
 * as in TiKV's PD (core/region.go). Stateless.
 */
public final class StaleRegionCheck {
  private StaleRegionCheck() {}

  /** Returns why the region is outdated compared with the known ones; empty if it is not. */
  public static Optional<String> refusal(
      RegionDescriptor region, Iterable<RegionDescriptor> known) {
    for (RegionDescriptor other : known) {
      boolean same = other.id().equals(region.id());
      if (same && other.epoch().membership() > region.epoch().membership()) {
        return Optional.of("region=" + region.id() + " epoch=" + region.epoch()
            + " is older than the known epoch " + other.epoch());
      }
      if ((same || other.range().overlaps(region.range()))
          && other.epoch().version() > region.epoch().version()) {
        return Optional.of("region=" + region.id() + " epoch=" + region.epoch()
            + " overlaps region " + other.id() + " with the newer epoch " + other.epoch());
      }
    }
    return Optional.empty();
  }
}
