package io.quorate.health;

import io.quorate.api.Internal;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which running stores must not lead because clients of the SDK do not reach them. Raft and
 * the heartbeats use other ports, and see no failure. Pure.
 *
 * @param reported client addresses that other stores have found closed
 * @hidden
 */
@Internal
public record ClosedClientPorts(Set<String> reported) {
  /** The reports about a store that was down continue for a moment after its start. */
  private static final long UPTIME_MILLIS_MIN = 10_000;

  /** Collects the reports from the latest statistics of the running stores. */
  public static ClosedClientPorts of(Stream<StoreStats> running) {
    return new ClosedClientPorts(running
        .flatMap(stats -> stats.getClosedClientAddressesList().stream())
        .collect(Collectors.toUnmodifiableSet()));
  }

  /** Collects the reports from a listing. */
  public static ClosedClientPorts of(List<StoreStatus> stores) {
    return of(stores.stream().filter(store -> !store.getUnresponsive()).map(StoreStatus::getStats));
  }

  /** Returns whether the port of the store with this address and these statistics is closed. */
  public boolean includes(String clientAddress, StoreStats stats) {
    return reported.contains(clientAddress) && stats.getUptimeMs() >= UPTIME_MILLIS_MIN;
  }

  /** Returns whether the store runs, and its port is closed. */
  public boolean includes(StoreStatus store) {
    return !store.getUnresponsive()
        && includes(store.getStore().getClientAddress(), store.getStats());
  }
}
