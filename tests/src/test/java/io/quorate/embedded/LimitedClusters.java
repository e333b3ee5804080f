package io.quorate.embedded;

import io.quorate.memory.RequestMemory;
import io.quorate.region.engine.StoreEngineConfig;
import io.quorate.soak.network.LocalProcesses;
import io.quorate.store.StoreNode;
import java.lang.reflect.Field;

/** Gives tests the internal limits of a cluster's stores. */
public final class LimitedClusters {
  private LimitedClusters() {}

  /** Returns the accounts of a store. No option makes them as small as a test needs them. */
  public static RequestMemory memory(StoreNode store) {
    try {
      Field memory = StoreNode.class.getDeclaredField("memory");
      memory.setAccessible(true);
      return (RequestMemory) memory.get(store);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  /** Same, with the stores in a network. */
  public static EmbeddedCluster.Builder with(
      EmbeddedCluster.Builder cluster, StoreEngineConfig limits, LocalProcesses network) {
    return cluster.storeStarter((config, metrics) -> network.startStore(config, metrics, limits));
  }

  public static EmbeddedCluster.Builder with(
      EmbeddedCluster.Builder cluster, StoreEngineConfig limits) {
    return cluster.limits(limits);
  }
}
