package io.quorate.store.serve;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Holding;
import io.quorate.namespace.NamespaceTable;
import io.quorate.proto.MemoryUsage;
import io.quorate.proto.StoreStats;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Shows which namespaces hold most of a store's memory, in its metrics and for the console. The
 * heartbeat's thread calls it.
 */
public final class MemoryReport {
  /** Bounds the size of a heartbeat, and the number of time series. */
  private static final int HOLDINGS_MAX = 20;

  private final RequestMemory memory;
  private final Supplier<NamespaceTable> namespaces;
  private final MultiGauge gauge;
  private volatile Map<Tags, Long> shown = Map.of();

  public MemoryReport(
      RequestMemory memory, Supplier<NamespaceTable> namespaces, MeterRegistry registry) {
    this.memory = memory;
    this.namespaces = namespaces;
    this.gauge = MultiGauge.builder("quorate.namespace.memory.bytes")
        .description(
            "memory that the namespace held at the store's last heartbeat; only the largest")
        .register(registry);
  }

  /**
   * Adds the refusing accounts and the largest holdings to a heartbeat, and updates the metrics.
   */
  public void addTo(StoreStats.Builder stats) {
    stats.getRequestsBuilder().addAllRefusingAccounts(memory.checkRefusals(System.nanoTime()));
    List<Holding> largest = memory.holdings().stream().limit(HOLDINGS_MAX).toList();
    Map<Tags, Long> rows = new HashMap<>();
    for (Holding holding : largest) {
      stats
          .getRequestsBuilder()
          .addMemory(MemoryUsage.newBuilder()
              .setNamespace(holding.namespace())
              .setAccount(holding.account())
              .setUsedBytes(holding.bytes())
              .setLimitBytes(holding.limit()));
      namespaces
          .get()
          .find(holding.namespace())
          .ifPresent(info -> rows.put(
              Tags.of("name", info.getName(), "part", holding.account()), holding.bytes()));
    }
    shown = rows;
    gauge.register(rows.keySet().stream()
        .<MultiGauge.Row<?>>map(tags -> MultiGauge.Row.of(tags, () -> shown.getOrDefault(tags, 0L)))
        .toList());
  }
}
