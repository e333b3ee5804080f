package io.quorate.health;

import io.quorate.api.Internal;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.Replication;
import io.quorate.proto.StoreState;
import java.util.List;

/**
 * Says what the drain of a store cannot achieve with the present stores. Pure.
 *
 * @param cluster as PD's leader lists it after the drain has begun
 * @hidden
 */
@Internal
public record DrainOutlook(ListStoresResponse cluster, long store) {
  /** Returns why the replicas cannot leave the store; empty if they can, or if it has none. */
  public String whyEndless() {
    Stores stores = new Stores(cluster);
    Replication replication = cluster.getReplication();
    int replicas = replication.getMaxReplicas();
    List<Long> others = stores.ids().stream()
        .filter(id -> id != store && !stores.isLost(id) && stores.state(id) != StoreState.DRAINING)
        .toList();
    List<String> isolation = replication.getIsolationLabelsList();
    long places = others.stream()
        .map(id -> isolation.stream()
            .map(label -> stores.labels(id).getOrDefault(label, ""))
            .toList())
        .distinct()
        .count();
    if (stores.state(store) != StoreState.DRAINING
        || stores.isLeaving(store)
        || (stores.status(store).hasStats()
            && stores.status(store).getStats().getRegionCount() == 0)) {
      return "";
    } else if (others.size() < replicas) {
      return "each region needs " + replicas + (replicas == 1 ? " store" : " stores") + ", and "
          + others.size() + " would remain";
    }
    return !isolation.isEmpty() && places < replicas
        ? "each region needs " + replicas + " stores with different values of the label "
            + isolation.get(isolation.size() - 1) + ", and " + places + " would remain"
        : "";
  }

  /** Returns whether the store's server has a vote in the PD group that no other one can take. */
  public boolean mustStay() {
    return new PlacementVoters(cluster).mustStay(store);
  }

  /** Returns whether the store is retired, and its server has no PD in the group. */
  public boolean maySwitchOff() {
    return new Stores(cluster).state(store) == StoreState.RETIRED
        && !new PlacementVoters(cluster).isInGroup(store);
  }
}
