package io.quorate.model;

import io.quorate.api.Api;

/**
 * One replica of a region. It is identified by store id and replica id, never by an address.
 *
 * @param store the store that holds the replica
 * @param replica assigned by PD, 1 to 2^31-1, never reused in a cluster
 * @param role voter or learner
 */
@Api
public record Peer(StoreId store, long replica, PeerRole role) {
  public static Peer voter(long store, long replica) {
    return new Peer(new StoreId(store), replica, PeerRole.VOTER);
  }

  @Override
  public String toString() {
    return "s" + store + "/r" + replica + (role == PeerRole.LEARNER ? "(learner)" : "");
  }
}
