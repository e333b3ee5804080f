package io.quorate.placement.registry;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceSizes;
import io.quorate.namespace.NamespaceTable;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.NamespaceReport;
import io.quorate.proto.NamespaceStatus;
import io.quorate.proto.StoreStats;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Adds up what the stores have reported of each namespace. Valid while the tracker does not change.
 * Not thread-safe.
 */
public final class NamespaceUsage {
  private final HeartbeatTracker tracker;
  private final Map<StoreId, Map<Long, NamespaceReport.RegionSize>> sizes = new HashMap<>();

  public NamespaceUsage(HeartbeatTracker tracker) {
    this.tracker = tracker;
  }

  /**
   * Returns whether the alarm of a namespace must be raised. An incomplete size can raise it, but
   * not clear it.
   */
  public static boolean isFull(NamespaceStatus status) {
    return NamespaceSizes.lowerQuota(status.getInfo()) > 0
        && (NamespaceSizes.used(status) >= 1
            || (status.getInfo().getNoSpace() && !status.getMeasured()));
  }

  public NamespaceStatus of(NamespaceInfo info) {
    NamespaceStatus.Builder status = NamespaceStatus.newBuilder().setInfo(info).setMeasured(true);
    KeyRange keys = NamespaceKeys.range(info.getId());
    Set<StoreId> leaders = new HashSet<>();
    Bytes next = keys.start();
    for (RegionInfo region : tracker.regions(keys, Integer.MAX_VALUE)) {
      Optional<NamespaceReport.RegionSize> size = size(region);
      size.ifPresent(known -> status
          .setLiveBytes(status.getLiveBytes() + known.getLiveBytes())
          .setHistoryBytes(status.getHistoryBytes() + known.getHistoryBytes())
          .setKeys(status.getKeys() + known.getKeys()));
      status
          .setRegions(status.getRegions() + 1)
          .setMeasured(status.getMeasured()
              && size.isPresent()
              && region.descriptor().range().start().equals(next));
      next = region.descriptor().range().end();
      region.leader().ifPresent(leader -> leaders.add(leader.store()));
    }
    double micros = 0;
    double requests = 0;
    for (StoreId store : leaders) {
      NamespaceReport.Load load =
          report(store).getLoadsOrDefault(info.getId(), NamespaceReport.Load.getDefaultInstance());
      requests += load.getRequests();
      micros += load.getMicros();
    }
    return status
        .setMeasured(status.getMeasured()
            && status.getRegions() > 0
            && KeyRange.compareEnds(next, keys.end()) >= 0)
        .setRequestsPerSecond(requests)
        .setLatencyMicros(requests == 0 ? 0 : micros / requests)
        .build();
  }

  /** Returns the regions of dropped namespaces in which nothing is left. */
  public Set<RegionId> emptiedRegions(NamespaceTable table) {
    return tracker
        .regions(KeyRange.of(NamespaceKeys.prefix(1), Bytes.EMPTY), Integer.MAX_VALUE)
        .stream()
        .filter(region -> table.isDropped(NamespaceKeys.of(region.descriptor().range())))
        .filter(region ->
            size(region).filter(NamespaceReport.RegionSize::getEmptied).isPresent())
        .map(region -> region.descriptor().id())
        .collect(Collectors.toSet());
  }

  /** Returns whether a region of a namespace was found to have versions. */
  public boolean hasVersions(NamespaceInfo info) {
    return tracker.regions(NamespaceKeys.range(info.getId()), Integer.MAX_VALUE).stream()
        .flatMap(region -> size(region).stream())
        .anyMatch(size -> size.getKeys() > 0 || size.getHistoryBytes() > 0);
  }

  private Optional<NamespaceReport.RegionSize> size(RegionInfo region) {
    return region
        .leader()
        .map(leader -> sizes
            .computeIfAbsent(leader.store(), this::sizesAt)
            .get(region.descriptor().id().value()))
        .filter(size -> size.getEpochVersion() == region.descriptor().epoch().version());
  }

  private Map<Long, NamespaceReport.RegionSize> sizesAt(StoreId store) {
    Map<Long, NamespaceReport.RegionSize> byRegion = new HashMap<>();
    report(store).getSizesList().forEach(size -> byRegion.put(size.getRegionId(), size));
    return byRegion;
  }

  private NamespaceReport report(StoreId store) {
    return tracker.stores().stats(store).orElse(StoreStats.getDefaultInstance()).getNamespaces();
  }
}
