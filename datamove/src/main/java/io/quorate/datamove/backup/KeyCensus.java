package io.quorate.datamove.backup;

import io.quorate.api.Internal;
import io.quorate.client.KeyValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Counts the keys of a source and collects its leases, for a manifest. Not thread-safe.
 *
 * @hidden
 */
@Internal
public final class KeyCensus {
  private final Map<Long, Long> listed = new HashMap<>();
  private final Set<Long> named = new HashSet<>();
  private long keys;

  /** Counts a key. */
  public void add(KeyValue kv) {
    keys++;
    if (kv.lease() != 0) {
      named.add(kv.lease());
    }
  }

  /** Records the time to live of a lease. */
  public void addLease(long id, long ttlSeconds) {
    listed.merge(id, ttlSeconds, Math::max);
  }

  /** Forgets a recorded lease, unless a counted key is attached to it. */
  public void dropLeaseWithoutKeys(long id) {
    if (!named.contains(id)) {
      listed.remove(id);
    }
  }

  public long keys() {
    return keys;
  }

  /**
   * Returns the recorded leases and those of the keys.
   *
   * @param unlistedTtlSeconds time to live of a lease that only keys name
   */
  public List<Manifest.BackupLease> leases(long unlistedTtlSeconds) {
    Map<Long, Long> all = new TreeMap<>(Long::compareUnsigned);
    named.forEach(id -> all.put(id, unlistedTtlSeconds));
    all.putAll(listed);
    return all.entrySet().stream()
        .map(lease -> new Manifest.BackupLease(lease.getKey(), lease.getValue()))
        .toList();
  }
}
