package io.quorate.store.background;

import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.proto.NamespaceReport;
import io.quorate.region.serve.RegionHost;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Turns the counters of regions into the sizes that PD compares with quotas. One thread updates;
 * any thread reads.
 */
final class RegionSizes {

  /** What a lease counts towards the quota: about its memory in the leader. */
  private static final int LEASE_BYTES = 256;

  private final Map<RegionId, NamespaceReport.RegionSize> sizes = new ConcurrentHashMap<>();

  /** Forgets all other regions. One that is not counted keeps its last size, with its old epoch. */
  void update(List<RegionHost> regions, NamespaceTable table) {
    sizes
        .keySet()
        .retainAll(
            regions.stream().map(region -> region.descriptor().id()).collect(Collectors.toSet()));
    for (RegionHost region : regions) {
      // First the epoch, so that the counters are not older.
      RegionDescriptor descriptor = region.descriptor();
      region
          .counters()
          .ifPresent(size -> sizes.put(
              descriptor.id(),
              NamespaceReport.RegionSize.newBuilder()
                  .setRegionId(descriptor.id().value())
                  .setEpochVersion(descriptor.epoch().version())
                  .setLiveBytes(
                      size.liveBytes() + (long) LEASE_BYTES * region.leases().count())
                  .setHistoryBytes(Math.max(0, size.oldBytes()))
                  .setKeys(size.keys())
                  .setEmptied(size.versions() == 0 && isEmptied(region, table))
                  .build()));
    }
  }

  private static boolean isEmptied(RegionHost region, NamespaceTable table) {
    return table.isDropped(NamespaceKeys.of(region.descriptor().range()))
        && region.leases().count() == 0
        && region.revoking().isEmpty()
        && region.txns().isIdle();
  }

  boolean hasKeys(RegionHost region) {
    return region.counters().filter(size -> size.keys() > 0).isPresent();
  }

  List<NamespaceReport.RegionSize> all() {
    return List.copyOf(sizes.values());
  }
}
