package io.quorate.placement.registry;

import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.StoreId;
import io.quorate.proto.RegionAvailability;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides whether a region serves requests, from the reports of the stores. Stateless.
 *
 * @param isUp whether a store sends heartbeats
 * @param isFull whether a store is out of disk space
 */
record AvailabilityRule(Predicate<StoreId> isUp, Predicate<StoreId> isFull) {
  /**
   * Returns the availability that {@code status}, {@code region list} and the metrics show.
   *
   * @param leader last reported leader
   * @param isFresh whether that leader reported the region recently and has not lost it since
   * @param down replicas that do not respond to the leader
   */
  RegionAvailability evaluate(
      List<Peer> peers, Optional<Peer> leader, boolean isFresh, Set<Long> down) {
    boolean isLed = isFresh && leader.filter(peer -> isUp.test(peer.store())).isPresent();
    if (!isLed || !hasMajority(peers, down)) {
      return RegionAvailability.LEADERLESS;
    }
    // Ignore full stores that send no heartbeats: the leader does not wait for them.
    return peers.stream().map(Peer::store).anyMatch(store -> isUp.test(store) && isFull.test(store))
        ? RegionAvailability.READ_ONLY
        : RegionAvailability.AVAILABLE;
  }

  private static boolean hasMajority(List<Peer> peers, Set<Long> down) {
    List<Peer> voters =
        peers.stream().filter(peer -> peer.role() == PeerRole.VOTER).toList();
    long responding =
        voters.stream().filter(peer -> !down.contains(peer.replica())).count();
    return responding > voters.size() / 2;
  }
}
