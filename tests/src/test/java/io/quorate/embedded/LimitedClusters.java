package io.quorate.embedded;

import io.quorate.region.engine.StoreEngineConfig;
import io.quorate.soak.network.LocalProcesses;
import io.quorate.store.StoreNode;

/** Gives tests the internal limits of a cluster's stores. */
public final class LimitedClusters {
  private LimitedClusters() {}

  /** Same, with the stores in a network. */
  public static EmbeddedCluster.Builder with(
      EmbeddedCluster.Builder cluster, StoreEngineConfig limits, LocalProcesses network) {
    return cluster.storeStarter((config, metrics) -> network.startStore(config, metrics, limits));
  }

  public static EmbeddedCluster.Builder with(
      EmbeddedCluster.Builder cluster, StoreEngineConfig limits) {
    return cluster.storeStarter((config, metrics) -> StoreNode.start(config, metrics, limits));
  }
}
