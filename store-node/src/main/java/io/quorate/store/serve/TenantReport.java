package io.quorate.store.serve;

import io.quorate.admission.FairGate;
import io.quorate.admission.FairQueue.Usage;
import io.quorate.proto.StoreStats;
import io.quorate.proto.TenantUsage;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** Adds the tenants that take most of a store to its heartbeats, for the console. Thread-safe. */
public final class TenantReport {
  private static final int TENANTS = 5;

  private final Map<String, FairGate> gates = new ConcurrentSkipListMap<>();

  public void include(String api, FairGate gate) {
    gates.put(api, gate);
  }

  public void addTo(StoreStats.Builder stats) {
    gates.forEach((api, gate) -> {
      for (Usage usage : gate.top(TENANTS)) {
        stats
            .getRequestsBuilder()
            .addTenants(TenantUsage.newBuilder()
                .setName(usage.tenant())
                .setApi(api)
                .setBytesPerSecond(usage.bytesPerSecond())
                .setWaiting(usage.waiting()));
      }
    });
  }
}
