package io.quorate.client.route;

import io.quorate.client.placement.Located;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.RegionEpoch;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A region with its probable leader.
 *
 * @param region newest known descriptor
 * @param leader null if unknown
 * @param term term of the newest leader from PD; 0 if none
 * @param wireEpoch region epoch as protobuf message
 */
public record Route(
    RegionDescriptor region, @Nullable Peer leader, long term, RegionEpoch wireEpoch) {
  public static Route of(RegionDescriptor region, @Nullable Peer leader, long term) {
    return new Route(region, leader, term, Wire.epoch(region.epoch()));
  }

  public static Route of(Located located) {
    return of(located.region(), located.leader().orElse(null), located.term());
  }

  Route withLeader(@Nullable Peer peer, long atTerm) {
    return new Route(region, peer, atTerm, wireEpoch);
  }

  /** Returns the replica on a store if it is a voter. */
  public Optional<Peer> voterOn(long store) {
    return region.peers().stream()
        .filter(peer -> peer.role() == PeerRole.VOTER && peer.store().value() == store)
        .findFirst();
  }

  /** Returns a random voter. */
  public Peer anyPeer(RandomGenerator random) {
    List<Peer> voters =
        region.peers().stream().filter(peer -> peer.role() == PeerRole.VOTER).toList();
    if (voters.isEmpty()) {
      throw new IllegalStateException(region + " has no voter");
    }
    return voters.get(random.nextInt(voters.size()));
  }

  /**
   * Returns the replica for the next attempt: the leader, if it is known.
   *
   * @param failures number of failed attempts, which selects the voter if there is no known leader
   */
  public Peer nextPeer(int failures) {
    Peer known = leader;
    if (known != null) {
      return known;
    }
    List<Peer> peers = region.peers();
    for (int i = 0; i < peers.size(); i++) {
      Peer peer = peers.get((failures + i) % peers.size());
      if (peer.role() == PeerRole.VOTER) {
        return peer;
      }
    }
    throw new IllegalStateException(region + " has no voter");
  }
}
