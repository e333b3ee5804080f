package io.quorate.placement.node;

import io.quorate.health.SickStores;
import io.quorate.placement.metrics.PlacementMetrics;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.registry.HealthCounts;
import io.quorate.placement.registry.RegistryHost;
import io.quorate.proto.CapacityAdvice;
import io.quorate.raft.storage.DiskSpaceLoop;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Registers the metrics for the health of the cluster and for this member's disk. Stateless. */
final class HealthMeters {
  private HealthMeters() {}

  static void bind(PlacementMetrics metrics, PlacementGroup group, DiskSpaceLoop space) {
    RegistryHost registry = group.registry();
    advised(
        metrics,
        group,
        "capacity.short",
        "1 while a further store would help",
        CapacityAdvice.Verdict.ADD_A_STORE);
    advised(
        metrics,
        group,
        "hot.key",
        "1 while one key, or keys that ascend, saturate a store",
        CapacityAdvice.Verdict.HOT_KEY);
    metrics.disk(() -> space.space().available(), space::isFull);
    evaluated(
        metrics, registry, "stores.up", "stores that send heartbeats", HealthCounts::storesUp);
    evaluated(
        metrics,
        registry,
        "stores.full",
        "live stores that are out of disk space",
        HealthCounts::storesFull);
    evaluated(
        metrics,
        registry,
        "regions.readonly",
        "regions that reject writes because a store is out of disk space",
        HealthCounts::readOnly);
    evaluated(
        metrics,
        registry,
        "regions.leaderless",
        "regions without a serving leader",
        HealthCounts::leaderless);
    metrics.judged(
        "stores.sick",
        "live stores that keep pausing, or have far less CPU time or a slower disk than the others",
        () -> registry.stores().map(stores -> SickStores.of(stores).count()));
  }

  private static void evaluated(
      PlacementMetrics metrics,
      RegistryHost registry,
      String name,
      String description,
      ToLongFunction<HealthCounts> number) {
    metrics.judged(name, description, () -> {
      Optional<HealthCounts> counts = registry.counts();
      return counts.map(number::applyAsLong);
    });
  }

  private static void advised(
      PlacementMetrics metrics,
      PlacementGroup group,
      String name,
      String description,
      CapacityAdvice.Verdict verdict) {
    metrics.judged(
        name,
        description,
        () -> group.registry().isLeading()
            ? Optional.of(group.capacity().filter(advice -> advice.getVerdict() == verdict).stream()
                .count())
            : Optional.empty());
  }
}
