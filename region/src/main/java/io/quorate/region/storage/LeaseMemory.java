package io.quorate.region.storage;

import io.quorate.api.Internal;
import io.quorate.namespace.NamespaceKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the leases of all replicas on a store. Only a leader keeps them on the heap, but any replica may become one. Apply cannot refuse a
 * lease, so leaders hold grants back. The monotonic time in nanoseconds is an argument. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class LeaseMemory {
  /** Heap of a lease at a leader, with its timer. */
  static final int LEASE_BYTES = 256;

  /** How long a sum over all regions is used. */
  private static final long MAX_AGE_NANOS = Duration.ofMillis(20).toNanos();

  private record Usage(long at, long leases, Map<Integer, Long> byNamespace) {}

  private final long maxLeases;
  private final Collection<RegionStore> replicas;
  private volatile @Nullable Usage usage;

  /** @param replicas a thread-safe view */
  LeaseMemory(long limitBytes, Collection<RegionStore> replicas) {
    this.maxLeases = limitBytes / LEASE_BYTES;
    this.replicas = replicas;
  }

  /** Returns whether a grant may be proposed. */
  public boolean admits(int namespace, long now) {
    Usage known = usage;
    if (known == null || now - known.at() > MAX_AGE_NANOS) {
      known = measure(now);
      usage = known;
    }
    return admits(
        namespace, known.byNamespace().getOrDefault(namespace, 0L), maxLeases - known.leases());
  }

  /** A namespace other than {@code default} must leave as many leases free as it has. So several of them still leave some for the others. */
  static boolean admits(int namespace, long own, long free) {
    return free > (namespace == NamespaceKeys.DEFAULT ? 0 : own);
  }

  private Usage measure(long now) {
    Map<Integer, Long> byNamespace = new HashMap<>();
    long all = 0;
    for (RegionStore replica : replicas) {
      long leases = replica.leaseRecords().count();
      if (leases > 0) {
        byNamespace.merge(NamespaceKeys.of(replica.descriptor().range()), leases, Long::sum);
        all += leases;
      }
    }
    return new Usage(now, all, byNamespace);
  }
}
