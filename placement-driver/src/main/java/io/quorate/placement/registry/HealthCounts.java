package io.quorate.placement.registry;

import io.quorate.proto.RegionAvailability;

/**
 * Number of stores and regions in each state, as one PD leader knows them.
 *
 * @param storesUp stores that send heartbeats
 * @param storesFull live stores that are out of disk space
 * @param readOnly regions that refuse writes because a store is out of disk space
 * @param leaderless regions without an available leader
 */
public record HealthCounts(long storesUp, long storesFull, long readOnly, long leaderless) {
  static HealthCounts of(ClusterLiveness health) {
    return new HealthCounts(
        health.storesUp(),
        health.fullStores().size(),
        health.count(RegionAvailability.READ_ONLY),
        health.count(RegionAvailability.LEADERLESS));
  }
}
