package io.quorate.store;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.region.engine.StoreEngineConfig;

/** Gives tests the internal limits of a store. */
public final class LimitedStores {
  private LimitedStores() {}

  public static StoreNode start(
      StoreConfig config, MeterRegistry metrics, StoreEngineConfig limits) {
    return StoreNode.start(config, metrics, limits);
  }
}
