package io.quorate.placement.node.member;

import io.quorate.health.ClosedClientPorts;
import io.quorate.health.SickStores;
import io.quorate.model.Wire;
import io.quorate.placement.schedule.PreferredZones;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides to which members PD's leader should hand over for the sake of the preferred zone. A
 * member has no labels: it is in the zone of the store of its server, or else of the stores on its
 * host. Pure.
 */
record ZoneRule(String zone, List<StoreStatus> stores) {
  /** A server that keeps restarting must not take the leadership each time. */
  private static final long UPTIME_MILLIS_MIN = 10_000;

  private static final long SILENCE_MILLIS_MAX = 3_000;

  /**
   * Returns the members in the zone that are fit to lead; none if the leader is in the zone.
   *
   * @param members peer addresses by member id
   */
  Set<Long> successors(long leader, Map<Long, String> members) {
    if (!members.containsKey(leader) || isInZone(members.get(leader))) {
      return Set.of();
    }
    ClosedClientPorts closed = ClosedClientPorts.of(stores);
    SickStores sick = SickStores.of(stores);
    return members.entrySet().stream()
        .filter(member -> isInZone(member.getValue())
            && beside(member.getValue()).stream()
                .anyMatch(store -> isSteady(store)
                    && !closed.includes(store)
                    && !sick.isStarved(store.getStats())
                    && sick.leaderShare(store.getStats()) > 0))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private boolean isInZone(String member) {
    List<StoreStatus> beside = beside(member);
    return !beside.isEmpty()
        && beside.stream()
            .allMatch(
                store -> PreferredZones.isIn(zone, Wire.store(store.getStore()).labels()));
  }

  private List<StoreStatus> beside(String member) {
    String hostAndColon = member.substring(0, member.lastIndexOf(':') + 1);
    List<StoreStatus> onHost = stores.stream()
        .filter(store -> store.getStore().getState() != StoreState.RETIRED
            && store.getStore().getPeerAddress().startsWith(hostAndColon))
        .toList();
    List<StoreStatus> ofServer = onHost.stream()
        .filter(store -> store.getStore().getPeerAddress().equals(member))
        .toList();
    return ofServer.isEmpty() ? onHost : ofServer;
  }

  private static boolean isSteady(StoreStatus store) {
    return store.getStore().getState() == StoreState.UP
        && store.getSilenceMs() < SILENCE_MILLIS_MAX
        && store.getStats().getUptimeMs() >= UPTIME_MILLIS_MIN
        && !store.getStats().getStopping()
        && !store.getStats().getUnreachable()
        && !store.getStats().getOutOfSpace()
        && !store.getStats().getDiskStalled();
  }
}
