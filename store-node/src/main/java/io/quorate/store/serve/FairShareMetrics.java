package io.quorate.store.serve;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quorate.admission.FairGate;
import io.quorate.admission.FairQueue.Usage;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Names the tenants of a {@link FairGate} that take most, and shows how many of their requests
 * wait. Thread-safe.
 */
public final class FairShareMetrics {
  /** Limits the number of time series. */
  private static final int TENANTS = 10;

  private final FairGate gate;
  private final MultiGauge rates;
  private final MultiGauge waiting;

  private FairShareMetrics(MeterRegistry registry, FairGate gate, String api) {
    this.gate = gate;
    this.rates = MultiGauge.builder("quorate.admission.tenant.rate")
        .tags("api", api)
        .description("bytes per second of the users or clients that take most")
        .register(registry);
    this.waiting = MultiGauge.builder("quorate.admission.tenant.waiting")
        .tags("api", api)
        .description("waiting requests of the users or clients that take most")
        .register(registry);
  }

  /**
   * Registers the metrics. Each scrape chooses the tenants that the next one shows at the latest.
   */
  public static void bind(MeterRegistry registry, FairGate gate, String api) {
    Gauge.builder(
            "quorate.admission.waiting",
            new FairShareMetrics(registry, gate, api),
            FairShareMetrics::refresh)
        .tags("api", api)
        .strongReference(true)
        .description("requests that wait for their client's turn")
        .register(registry);
  }

  private synchronized int refresh() {
    List<Usage> top = gate.top(TENANTS);
    show(rates, top, Usage::bytesPerSecond);
    show(waiting, top, Usage::waiting);
    return gate.waiting();
  }

  private void show(MultiGauge gauge, List<Usage> top, ToLongFunction<Usage> value) {
    gauge.register(top.stream()
        .<MultiGauge.Row<?>>map(usage -> MultiGauge.Row.of(
            Tags.of("tenant", usage.tenant()), () -> current(usage.tenant(), value)))
        .toList());
  }

  private long current(String tenant, ToLongFunction<Usage> value) {
    return value.applyAsLong(gate.usage(tenant));
  }
}
