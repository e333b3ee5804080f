package io.quorate.store.health;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.health.HealthQuestion;
import io.quorate.namespace.NamespaceSizes;
import io.quorate.namespace.NamespaceTable;
import io.quorate.proto.NamespaceStatus;
import io.quorate.region.engine.StoreEngine;
import io.quorate.store.placement.HeartbeatLoop;
import io.quorate.store.placement.StoreSpace;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Registers the metrics of a store's health, and those of etcd's gauges that have the same meaning
 * here. Stateless.
 */
public final class HealthMeters {
  private static final Duration PLACEMENT_LOST = Duration.ofSeconds(10);

  private HealthMeters() {}

  public static void bind(
      MeterRegistry registry,
      StoreEngine engine,
      HeartbeatLoop heartbeats,
      StoreSpace space,
      Readiness readiness) {
    bindSizes(registry, heartbeats, space, readiness);
    BooleanSupplier connected = () -> heartbeats.placementSilence().compareTo(PLACEMENT_LOST) < 0;
    Gauge.builder(
            "quorate.store.ready",
            () -> connected.getAsBoolean()
                    && readiness.health().problem(HealthQuestion.READY).isEmpty()
                ? 1
                : 0)
        .description("1 if this process holds its share of the replicas and can serve all keys")
        .register(registry);
    Gauge.builder(
            "quorate.cluster.failures.survived",
            () -> readiness
                .failuresSurvived()
                .filter(count -> connected.getAsBoolean())
                .map(Integer::doubleValue)
                .orElse(Double.NaN))
        .description("further failures of any processes that the cluster survives")
        .register(registry);
    Gauge.builder(
            "quorate.cluster.failures.lacking",
            () -> readiness
                .failuresLacking()
                .filter(count -> connected.getAsBoolean())
                .map(Integer::doubleValue)
                .orElse(Double.NaN))
        .description("how many failures fewer the cluster survives than it is meant to")
        .register(registry);
    Gauge.builder(
            "etcd.server.has.leader",
            () -> connected.getAsBoolean()
                    && engine.regions().stream()
                        .allMatch(region -> region.leader().isPresent())
                ? 1
                : 0)
        .description("1 if PD's leader responds and every region of this store knows its leader")
        .register(registry);
  }

  /**
   * etcd's usual alert divides the size by the quota. So with a quota, the sizes are those that it
   * limits.
   */
  private static void bindSizes(
      MeterRegistry registry, HeartbeatLoop heartbeats, StoreSpace space, Readiness readiness) {
    Supplier<Optional<Long>> limited = () -> readiness
        .quota()
        .map(status ->
            isStorageQuotaNearer(status) ? NamespaceSizes.stored(status) : status.getLiveBytes());
    bytes(
        registry,
        "etcd.mvcc.db.total.size.in",
        "size of this store's files; with a quota, the size that it limits",
        () -> limited.get().orElseGet(() -> heartbeats.diskUse().files()));
    bytes(
        registry,
        "etcd.mvcc.db.total.size.in.use.in",
        "the same without what waits for deletion",
        () -> limited.get().orElseGet(() -> heartbeats.diskUse().live()));
    bytes(
        registry,
        "etcd.server.quota.backend",
        "size at which writes are refused: the quota, or else what the disk allows",
        () -> readiness
            .quota()
            .map(status -> isStorageQuotaNearer(status)
                ? status.getInfo().getSettings().getStorageQuotaBytes()
                : NamespaceTable.quota(status.getInfo()))
            .orElseGet(
                () -> heartbeats.diskUse().files() + space.space().available() - space.reserve()));
  }

  private static boolean isStorageQuotaNearer(NamespaceStatus status) {
    long live = NamespaceTable.quota(status.getInfo());
    return live == 0 || NamespaceSizes.used(status) > (double) status.getLiveBytes() / live;
  }

  private static void bytes(
      MeterRegistry registry, String name, String description, Supplier<Number> value) {
    Gauge.builder(name, value).baseUnit("bytes").description(description).register(registry);
  }
}
