package io.quorate.model;

import io.quorate.api.Api;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The range and the replicas of a region at one epoch.
 *
 * @param id never changes
 * @param range the user keys of the region
 * @param epoch increases with every change of range or peers
 * @param peers the replicas, each on a different store
 */
@Api
public record RegionDescriptor(RegionId id, KeyRange range, RegionEpoch epoch, List<Peer> peers) {
  public RegionDescriptor {
    peers = List.copyOf(peers);
  }

  public Optional<Peer> peerOn(StoreId store) {
    return peers.stream().filter(peer -> peer.store().equals(store)).findFirst();
  }

  /**
   * Returns whether both regions have voters on the same stores and no learners. Only then may they
   * be merged.
   */
  public boolean isAlignedWith(RegionDescriptor other) {
    return stores().equals(other.stores())
        && peers.stream().allMatch(peer -> peer.role() == PeerRole.VOTER)
        && other.peers.stream().allMatch(peer -> peer.role() == PeerRole.VOTER);
  }

  private Set<StoreId> stores() {
    return peers.stream().map(Peer::store).collect(Collectors.toSet());
  }

  @Override
  public String toString() {
    return "region " + id + "@" + epoch + " " + range + " " + peers;
  }
}
