package io.quorate.server;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;

/**
 * Keeps the metrics of a server's PD member apart from those of its store, which has a Raft log and
 * a database, too. Stateless.
 */
final class PlacementMeters implements MeterFilter {
  private static final String PREFIX = "quorate.pd.";

  private PlacementMeters() {}

  /**
   * Returns a registry whose meters appear in that of the process, with names that start with
   * {@code quorate.pd}. Those of namespaces keep their names, as in a separate PD.
   */
  static MeterRegistry within(MeterRegistry process) {
    CompositeMeterRegistry registry = new CompositeMeterRegistry();
    registry.config().meterFilter(new PlacementMeters());
    return registry.add(process);
  }

  /** Removes the meters of a member that has stopped. */
  static void removeFrom(MeterRegistry process) {
    process.getMeters().stream()
        .filter(meter -> isOwn(meter.getId().getName()))
        .forEach(process::remove);
  }

  @Override
  public Meter.Id map(Meter.Id id) {
    String name = id.getName();
    return isOwn(name) ? id : id.withName(PREFIX + name.substring(name.indexOf('.') + 1));
  }

  private static boolean isOwn(String name) {
    // The store measures the memory of a namespace.
    return name.startsWith(PREFIX)
        || (name.startsWith("quorate.namespace.") && !name.startsWith("quorate.namespace.memory"));
  }
}
