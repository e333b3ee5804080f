package io.quorate.region.storage.format;

import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.StoreId;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Updates a descriptor's peers to the membership of the Raft log. Deterministic, so all replicas
 * get the same list. Stateless.
 */
public final class PeerList {
  private PeerList() {}

  /**
   * Returns the remaining peers in their previous order, followed by new ones ordered by replica
   * id.
   */
  public static List<Peer> follow(List<Peer> before, Membership now) {
    List<Peer> members = new ArrayList<>();
    now.voters().forEach(replica -> members.add(peer(replica, PeerRole.VOTER)));
    now.learners().forEach(replica -> members.add(peer(replica, PeerRole.LEARNER)));
    members.sort(Comparator.comparingLong(Peer::replica));
    List<Peer> after = new ArrayList<>();
    for (Peer old : before) {
      members.stream().filter(peer -> peer.replica() == old.replica()).forEach(after::add);
    }
    members.stream()
        .filter(peer -> before.stream().noneMatch(old -> old.replica() == peer.replica()))
        .forEach(after::add);
    return after;
  }

  private static Peer peer(ReplicaId replica, PeerRole role) {
    return new Peer(new StoreId(replica.store()), replica.replica(), role);
  }
}
