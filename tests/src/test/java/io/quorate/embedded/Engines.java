package io.quorate.embedded;

import io.quorate.region.engine.StoreEngine;
import io.quorate.store.StoreNode;

/** Gives tests access to the internals of a store. */
final class Engines {
  private Engines() {}

  static StoreEngine of(StoreNode store) {
    return store.engine();
  }

  static StoreEngine of(EmbeddedCluster cluster, int store) {
    return of(cluster.store(store).orElseThrow());
  }
}
