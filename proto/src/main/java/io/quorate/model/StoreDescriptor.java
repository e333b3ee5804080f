package io.quorate.model;

import io.quorate.api.Api;
import java.util.Map;

/**
 * Addresses, labels and state of a store.
 *
 * @param id assigned by PD
 * @param incarnation random number chosen when the data directory was created
 * @param clientAddress host:port for clients
 * @param peerAddress host:port for other stores
 * @param labels location and other properties (zone, rack, host, …)
 * @param state administrative state and availability
 */
@Api
public record StoreDescriptor(
    StoreId id,
    long incarnation,
    String clientAddress,
    String peerAddress,
    Map<String, String> labels,
    State state) {
  /**
   * {@code DISCONNECTED} stores sent no heartbeat for a short time, {@code DOWN} ones for so long
   * that their replicas are replaced. A {@code DRAINING} store is being emptied, and a
   * {@code RETIRED} one has left the cluster. {@code MAINTENANCE} moves leaders away and keeps the
   * replicas.
   */
  public enum State {
    UP,
    DISCONNECTED,
    DOWN,
    DRAINING,
    RETIRED,
    MAINTENANCE
  }

  public StoreDescriptor {
    labels = Map.copyOf(labels);
  }
}
