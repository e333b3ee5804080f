package io.quorate.region.storage;

import io.quorate.api.Internal;
import io.quorate.memory.MeasuredUse;
import io.quorate.memory.MemoryBudget;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.State;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.region.storage.cache.NewestCache;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.LockMemory;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Charges the replicas of a store, with their leases and locks, to its accounts, and lets the cache
 * make room for them. Apply can refuse neither, so leaders hold grants and prewrites back. The
 * monotonic time in nanoseconds is an argument. Thread-safe.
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

  /** Heap of an idle replica without its borders. */
  private static final int REPLICA_BYTES = 64 << 10;

  /** Heap of the clients, services and accounts that a store has for a namespace. */
  private static final int NAMESPACE_BYTES = 128 << 10;

  /** Copies of a region's borders in a store, its clients and a PD in the same process. */
  private static final int BORDER_COPIES = 6;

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
  private final MeasuredUse replicaUse;
  private final LockMemory locks;
  private final Map<Integer, LockMemory> locksOfTenants = new ConcurrentHashMap<>();
  private volatile @Nullable Long leasesMeasuredAt;

  /** @param replicas a thread-safe view */
  ReplicaMemory(RequestMemory accounts, Collection<RegionStore> replicas, NewestCache cache) {
    this.accounts = accounts;
    this.replicas = replicas;
    this.cache = cache;
    this.leaseUse = new MeasuredUse(namespace -> accounts.of(namespace).pool(State.LEASES));
    this.lockUse = new MeasuredUse(namespace -> accounts.of(namespace).pool(State.LOCKS));
    this.replicaUse = new MeasuredUse(namespace -> accounts.of(namespace).pool(State.REPLICAS));
    this.locks = lockMemory(accounts.pool(State.LOCKS), replica -> true);
  }

  private LockMemory lockMemory(MemoryPool account, Predicate<RegionStore> included) {
    return new LockMemory(
        MemoryBudget.lockBytes(Runtime.getRuntime().maxMemory()),
        () -> account.used() + account.free(),
        () -> replicas.stream().filter(included).map(RegionStore::locks));
  }

  private LockMemory locksOf(int tenant) {
    return lockMemory(
        accounts.of(tenant).pool(State.LOCKS), replica -> namespace(replica) == tenant);
  }

  private static int namespace(RegionStore replica) {
    return NamespaceKeys.of(replica.descriptor().range());
  }

  /** Returns whether a prewrite fits into the store's memory, and into its namespace's share. */
  public boolean admitsLocks(int namespace, LockHolder holder, int bytes, long now) {
    return locks.admits(holder, bytes, now)
        && (namespace == NamespaceKeys.DEFAULT
            || locksOfTenants.computeIfAbsent(namespace, this::locksOf).admits(holder, bytes, now));
  }

  /** Returns whether a grant may be proposed. */
  public boolean admitsLease(int namespace, long now) {
    Long measuredAt = leasesMeasuredAt;
    if (measuredAt == null || now - measuredAt > MAX_AGE_NANOS) {
      measureLeases(now);
    }
    return accounts.of(namespace).pool(State.LEASES).free() >= LEASE_BYTES;
  }

  /**
   * Returns whether the regions of a split at these keys fit into the namespace's share.
   * {@code default} has no limit.
   */
  public boolean admitsSplit(int namespace, List<Bytes> keys) {
    // Each key ends one region and starts the next.
    long bytes = keys.stream().mapToLong(key -> heapBytes(2L * key.length())).sum();
    MemoryPool share = accounts.of(namespace).pool(State.REPLICAS);
    if (namespace == NamespaceKeys.DEFAULT || share.free() >= bytes) {
      return true;
    }
    share.refused();
    return false;
  }

  /** Must be called periodically: followers propose nothing, and watches arrive on other paths. */
  public void update(long now) {
    measureLeases(now);
    lockUse.set(byNamespace(replica -> replica.locks().heapBytes()));
    Map<Integer, Long> replicaBytes = byNamespace(ReplicaMemory::heapBytes);
    replicaBytes.replaceAll((namespace, bytes) -> bytes + NAMESPACE_BYTES);
    replicaUse.set(replicaBytes);
    locksOfTenants.keySet().retainAll(replicaBytes.keySet());
    MemoryPool state = accounts.state();
    double free = (double) Math.max(0, state.free()) / state.limit();
    cache.limitTo((double) Math.round(free * CACHE_STEPS) / CACHE_STEPS);
  }

  private static long heapBytes(RegionStore replica) {
    KeyRange range = replica.descriptor().range();
    return heapBytes((long) range.start().length() + range.end().length());
  }

  private static long heapBytes(long borderBytes) {
    return REPLICA_BYTES + BORDER_COPIES * borderBytes;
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
        sums.merge(namespace(replica), bytes, Long::sum);
      }
    }
    return sums;
  }
}
