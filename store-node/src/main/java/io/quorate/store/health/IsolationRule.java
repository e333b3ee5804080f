package io.quorate.store.health;

import io.quorate.health.ReachabilityRule;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import io.quorate.region.membership.ReplicaHealth;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a store without responses from PD transfers a leadership, and to which replica.
 * Pure.
 *
 * <p>A leader that cannot reach PD gets no revisions, so its region cannot write. Only a store to
 * which PD responded recently can take over. If PD is down for all stores, no store qualifies and
 * all leaderships stay.
 *
 * @param isolatedAfter time without a response from PD after which a store counts as isolated
 */
record IsolationRule(Duration isolatedAfter) {
  private static final int CONNECTED_DIVISOR = 2;
  private static final int HEARTBEATS_MIN = 4;

  /**
   * Returns the rule for a store with this heartbeat interval. At least four heartbeats must have
   * no response.
   */
  static IsolationRule of(Duration responseTimeout, Duration heartbeatInterval) {
    Duration least = heartbeatInterval.multipliedBy(HEARTBEATS_MIN);
    return new IsolationRule(responseTimeout.compareTo(least) < 0 ? least : responseTimeout);
  }

  boolean isIsolated(Duration silence) {
    return silence.compareTo(isolatedAfter) >= 0;
  }

  boolean isConnected(Duration silence) {
    return silence.compareTo(isolatedAfter.dividedBy(CONNECTED_DIVISOR)) < 0;
  }

  /**
   * Returns the replica that takes over from this store.
   *
   * @param silence time since PD last responded to this store
   * @param others time since PD last responded to each store that sent a status
   */
  Optional<Peer> successor(
      RegionDescriptor region,
      ReplicaHealth health,
      StoreId self,
      Duration silence,
      Map<StoreId, Duration> others) {
    if (!isIsolated(silence)) {
      return Optional.empty();
    }
    return select(
        region,
        responding(region, health, self).stream()
            .filter(
                peer -> others.containsKey(peer.store()) && isConnected(others.get(peer.store())))
            .toList());
  }

  /** Returns the replica that takes over from a store that no other one reaches. */
  static Optional<Peer> successorOfUnreachable(
      RegionDescriptor region, ReplicaHealth health, StoreId self) {
    List<Peer> fit = responding(region, health, self);
    int voters = (int)
        region.peers().stream().filter(peer -> peer.role() == PeerRole.VOTER).count();
    return ReachabilityRule.mustHandOver(voters, fit.size(), /* calling= */ 0)
        ? select(region, fit)
        : Optional.empty();
  }

  private static List<Peer> responding(
      RegionDescriptor region, ReplicaHealth health, StoreId self) {
    return region.peers().stream()
        .filter(peer -> !peer.store().equals(self) && peer.role() == PeerRole.VOTER)
        .filter(peer ->
            !health.down().contains(peer.replica()) && !health.pending().contains(peer.replica()))
        .toList();
  }

  private static Optional<Peer> select(RegionDescriptor region, List<Peer> fit) {
    // Select by region id, so that the leaderships are distributed over the stores.
    return fit.isEmpty()
        ? Optional.empty()
        : Optional.of(fit.get((int) (region.id().value() % fit.size())));
  }
}
