package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.State;
import java.util.Set;

/** What the accounts of a store hold while it has no request. */
final class IdleAccounts {
  /** A few idle clients, with the streams that they keep open. */
  private static final double CLIENT_BYTES = 256 << 10;

  private IdleAccounts() {}

  static void assertEmpty(MeterRegistry meters) {
    Set<String> ofClients = Set.of(State.CONNECTIONS.label(), State.OPEN_CALLS.label());
    assertThat(meters.find("quorate.request.memory.used").gauges())
        .hasSize(RequestMemory.ofHeap().pools().size())
        .filteredOn(gauge -> !State.REPLICAS.label().equals(gauge.getId().getTag("part")))
        .allSatisfy(gauge -> assertThat(gauge.value())
            .as("%s", gauge.getId())
            .isBetween(0.0, ofClients.contains(gauge.getId().getTag("part")) ? CLIENT_BYTES : 0));
  }
}
