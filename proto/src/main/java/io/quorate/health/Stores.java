package io.quorate.health;

import io.quorate.model.LostAddress;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.ServerMember.Role;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Classifies the stores of a listing. Immutable. */
final class Stores {
  private final Map<Long, StoreStatus> byId = new TreeMap<>();
  private final Map<Long, Role> roles = new HashMap<>();

  Stores(ListStoresResponse cluster) {
    cluster.getStoresList().forEach(store -> byId.put(store.getStore().getStoreId(), store));
    cluster.getServersList().forEach(server -> roles.put(server.getStoreId(), server.getRole()));
  }

  /** Returns whether every region has the same health with the other stores as with these. */
  boolean isEqualForRegions(Stores other) {
    return ids().equals(other.ids())
        && roles.equals(other.roles)
        && ids().stream()
            .allMatch(id -> isLost(id) == other.isLost(id)
                && isInService(id) == other.isInService(id)
                && isRunning(id) == other.isRunning(id)
                && isReliable(id) == other.isReliable(id)
                && labels(id).equals(other.labels(id)));
  }

  Map<String, String> labels(long id) {
    return status(id).getStore().getLabelsMap();
  }

  Set<Long> ids() {
    return byId.keySet();
  }

  StoreStatus status(long id) {
    return byId.getOrDefault(id, StoreStatus.getDefaultInstance());
  }

  Role role(long id) {
    return roles.getOrDefault(id, Role.VOTER);
  }

  StoreState state(long id) {
    return status(id).getStore().getState();
  }

  /** Returns whether the store does not return: it is retired, or another one has its address. */
  boolean isGone(long id) {
    return !byId.containsKey(id)
        || state(id) == StoreState.RETIRED
        || LostAddress.isLost(status(id).getStore().getPeerAddress());
  }

  /** Returns whether PD has stopped waiting for the store, and replaces its replicas. */
  boolean isLost(long id) {
    return isGone(id)
        || state(id) == StoreState.DOWN
        || (state(id) == StoreState.DRAINING && status(id).getUnresponsive());
  }

  /** Returns whether PD may place new replicas on the store, now or when it responds again. */
  boolean isInService(long id) {
    return !isGone(id) && (state(id) == StoreState.UP || state(id) == StoreState.DISCONNECTED);
  }

  boolean isLeaving(long id) {
    return role(id) == Role.LEAVING || role(id) == Role.REPLACED;
  }

  boolean isRunning(long id) {
    return !isLost(id) && state(id) != StoreState.DISCONNECTED && !status(id).getUnresponsive();
  }

  /**
   * Returns whether a PD member shares its process with a store that has just ended or is about to.
   */
  boolean isEndingAt(String peerAddress) {
    return byId.values().stream()
        .filter(store -> store.getStore().getPeerAddress().equals(peerAddress))
        .filter(store -> store.getStore().getState() != StoreState.RETIRED)
        .anyMatch(store -> store.getUnresponsive()
            || store.getStats().getStopping()
            || isLeaving(store.getStore().getStoreId()));
  }

  /** Returns whether the replicas of the store can take the place of others in a majority. */
  boolean isReliable(long id) {
    StoreStats stats = status(id).getStats();
    return isRunning(id)
        && !isLeaving(id)
        && !stats.getStarting()
        && !stats.getUnreachable()
        && !stats.getStopping()
        && !stats.getDiskStalled();
  }
}
