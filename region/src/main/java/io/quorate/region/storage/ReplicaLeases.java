package io.quorate.region.storage;

import io.quorate.model.KeyRange;
import io.quorate.region.lease.KeyExpiry;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.storage.column.LeaseColumnFamily;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lists and counts the stored leases of one replica. Thread-safe; only the apply thread changes the
 * count. Lists block on disk I/O.
 */
public final class ReplicaLeases {
  private final SharedStore store;
  private final AtomicLong count = new AtomicLong();

  ReplicaLeases(SharedStore store, KeyRange range) {
    this.store = store;
    recount(range);
  }

  /** Returns the leases in the range that this region owns, ordered by id as unsigned number. */
  public List<LeaseRecord> owned(KeyRange range, int limit) {
    return LeaseColumnFamily.ownedLeases(store.database(), range, limit);
  }

  /**
   * Returns the first keys of the range that have a time to live, until they have about this many
   * bytes.
   */
  public List<KeyExpiry> expiries(KeyRange range, int maxBytes) {
    return LeaseColumnFamily.expiries(store.database(), range, maxBytes);
  }

  long count() {
    return count.get();
  }

  void add(int change) {
    count.addAndGet(change);
  }

  /** Called when the range or the data were replaced. Blocks on disk I/O. */
  void recount(KeyRange range) {
    count.set(LeaseColumnFamily.countOwned(store.database(), range));
  }
}
