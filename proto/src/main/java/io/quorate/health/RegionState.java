package io.quorate.health;

import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import java.util.Collection;
import java.util.List;

/**
 * A region as its leader has reported it.
 *
 * @param down ids of the replicas that do not respond
 * @param pending ids of the replicas that lag far behind or have no data yet
 * @param led whether a leader serves the region
 * @param readOnly whether it refuses writes because a store is out of disk space
 */
public record RegionState(
    RegionDescriptor descriptor,
    Collection<Long> down,
    Collection<Long> pending,
    boolean led,
    boolean readOnly) {

  List<Peer> voters() {
    return descriptor.peers().stream()
        .filter(peer -> peer.role() == PeerRole.VOTER)
        .toList();
  }

  boolean isCaughtUp(Peer peer) {
    return !down.contains(peer.replica()) && !pending.contains(peer.replica());
  }
}
