package io.quorate.region.serve;

import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import java.util.Collection;
import java.util.Set;

/**
 * Tracks which stores are out of disk space, and determines which regions refuse writes. Every replica stores the
 * region's log, so one full store is enough, as one full member is in etcd. Thread-safe.
 */
public final class SpaceGate {
  private volatile boolean self;
  private volatile Set<StoreId> stores = Set.of();

  /** Sets whether this store is out of space. */
  public void setSelf(boolean full) {
    self = full;
  }

  boolean isSelfFull() {
    return self;
  }

  /** Sets which stores are out of space, as reported by PD. */
  public void setStores(Collection<StoreId> full) {
    stores = Set.copyOf(full);
  }

  /** Returns whether a region that this store leads refuses writes that need space. */
  public boolean refuses(RegionDescriptor region) {
    Set<StoreId> full = stores;
    return self
        || (!full.isEmpty()
            && region.peers().stream().anyMatch(peer -> full.contains(peer.store())));
  }
}
