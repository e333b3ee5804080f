package io.quorate.region.storage;

import io.quorate.api.Internal;
import io.quorate.memory.MeasuredUse;
import io.quorate.memory.MemoryBudget;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.State;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.region.storage.cache.NewestCache;
import io.quorate.region.transaction.LockMemory;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Charges the leases and locks of all replicas on a store to its accounts, and lets the cache make
 * room for them. Apply can refuse neither, so leaders hold grants and prewrites back. The monotonic
 * time in nanoseconds is an argument. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class ReplicaMemory {
  /**
   * Heap of a lease at a leader, with its timer. Followers count it too, since any may become a
   * leader.
   */
  static final int LEASE_BYTES = 256;

  /** How long a sum of the leases decides about grants. */
  private static final long MAX_AGE_NANOS = Duration.ofMillis(20).toNanos();

  /**
   * The cache changes its size in steps, since each change resets what it has learned about the
   * load.
   */
  private static final int CACHE_STEPS = 8;

  private final RequestMemory accounts;
  private final Collection<RegionStore> replicas;
  private final NewestCache cache;
  private final MeasuredUse leaseUse;
  private final MeasuredUse lockUse;
  private final LockMemory locks;
  private volatile @Nullable Long leasesMeasuredAt;

  /** @param replicas a thread-safe view */
  ReplicaMemory(RequestMemory accounts, Collection<RegionStore> replicas, NewestCache cache) {
    this.accounts = accounts;
    this.replicas = replicas;
    this.cache = cache;
    this.leaseUse = new MeasuredUse(namespace -> accounts.of(namespace).pool(State.LEASES));
    this.lockUse = new MeasuredUse(namespace -> accounts.of(namespace).pool(State.LOCKS));
    MemoryPool allLocks = accounts.pool(State.LOCKS);
    this.locks = new LockMemory(
        MemoryBudget.lockBytes(Runtime.getRuntime().maxMemory()),
        () -> allLocks.used() + allLocks.free(),
        () -> replicas.stream().map(RegionStore::locks));
  }

  public LockMemory locks() {
    return locks;
  }

  /** Returns whether a grant may be proposed. */
  public boolean admitsLease(int namespace, long now) {
    Long measuredAt = leasesMeasuredAt;
    if (measuredAt == null || now - measuredAt > MAX_AGE_NANOS) {
      measureLeases(now);
    }
    return accounts.of(namespace).pool(State.LEASES).free() >= LEASE_BYTES;
  }

  /** Must be called periodically: followers propose nothing, and watches arrive on other paths. */
  public void update(long now) {
    measureLeases(now);
    lockUse.set(byNamespace(replica -> replica.locks().heapBytes()));
    MemoryPool state = accounts.state();
    double free = (double) Math.max(0, state.free()) / state.limit();
    cache.limitTo((double) Math.round(free * CACHE_STEPS) / CACHE_STEPS);
  }

  private void measureLeases(long now) {
    leasesMeasuredAt = now;
    leaseUse.set(byNamespace(replica -> replica.leaseRecords().count() * LEASE_BYTES));
  }

  private Map<Integer, Long> byNamespace(ToLongFunction<RegionStore> bytesOf) {
    Map<Integer, Long> sums = new HashMap<>();
    for (RegionStore replica : replicas) {
      long bytes = bytesOf.applyAsLong(replica);
      if (bytes > 0) {
        sums.merge(NamespaceKeys.of(replica.descriptor().range()), bytes, Long::sum);
      }
    }
    return sums;
  }
}
