package io.quorate.region.storage;

import io.quorate.model.KeyRange;
import io.quorate.region.storage.column.LeaseColumnFamily;
import io.quorate.region.storage.column.StoreDatabase;
import java.util.concurrent.atomic.AtomicLong;

/** The number of leases that a replica owns. Only its apply thread changes it. Thread-safe. */
final class LeaseCount {
  private final StoreDatabase database;
  private final AtomicLong leases = new AtomicLong();

  LeaseCount(StoreDatabase database, KeyRange range) {
    this.database = database;
    recount(range);
  }

  long get() {
    return leases.get();
  }

  void add(int change) {
    leases.addAndGet(change);
  }

  /** Called when the range or the data were replaced. Blocks on disk I/O. */
  void recount(KeyRange range) {
    leases.set(LeaseColumnFamily.countOwned(database, range));
  }
}
