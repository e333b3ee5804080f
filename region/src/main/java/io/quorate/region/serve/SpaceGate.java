package io.quorate.region.serve;

import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import io.quorate.namespace.NamespaceKeys;
import java.util.Collection;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/**
 * Tracks which stores are out of disk space, and determines which regions refuse writes. Every
 * replica stores the region's log, so one full store is enough, as one full member is in etcd.
 * Thread-safe.
 */
public final class SpaceGate {
  private volatile boolean self;
  private volatile LongSupplier available = () -> Long.MAX_VALUE;
  private volatile Set<StoreId> stores = Set.of();
  private volatile IntPredicate overQuota = namespace -> false;

  private final DeletionGate deletions = new DeletionGate();

  /** Returns the gate for writes that free space in the end. */
  public DeletionGate deletions() {
    return deletions;
  }

  /** Sets which namespaces have reached their quota. */
  public void setOverQuota(IntPredicate namespaces) {
    overQuota = namespaces;
  }

  /** Sets whether this store is out of space. */
  public void setSelf(boolean full) {
    self = full;
  }

  /** Sets the source of this store's free bytes. It must not block. */
  public void setAvailable(LongSupplier bytes) {
    available = bytes;
  }

  /** Returns the free bytes of this store. */
  public long available() {
    return available.getAsLong();
  }

  /** Returns the free bytes of this store if it is out of space. */
  public OptionalLong shortage() {
    return self ? OptionalLong.of(available.getAsLong()) : OptionalLong.empty();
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
    return lacksDiskSpace(region) || overQuota.test(NamespaceKeys.of(region.range()));
  }

  /**
   * Returns whether the region belongs to a namespace other than {@code default} that has reached
   * its quota.
   */
  boolean isTenantOverQuota(RegionDescriptor region) {
    int namespace = NamespaceKeys.of(region.range());
    return namespace != NamespaceKeys.DEFAULT && overQuota.test(namespace);
  }

  /**
   * Returns whether the cause concerns the cluster or {@code default}. The quota of another
   * namespace does not.
   */
  public boolean raisesAlarm(RegionDescriptor region) {
    return NamespaceKeys.of(region.range()) == NamespaceKeys.DEFAULT
        ? refuses(region)
        : lacksDiskSpace(region);
  }

  private boolean lacksDiskSpace(RegionDescriptor region) {
    Set<StoreId> full = stores;
    return self
        || (!full.isEmpty()
            && region.peers().stream().anyMatch(peer -> full.contains(peer.store())));
  }
}
