package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.region.lease.KeyExpiry;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.lease.Registration;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.LeaseColumnFamily;
import io.quorate.region.storage.column.VersionCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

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

  /** A key whose newest version has a lease. */
  public record LeasedKey(Bytes key, long lease, long modRevision) {}

  /** Some keys with a lease, and the part of the range that was not read. */
  public record LeasedKeyPage(List<LeasedKey> keys, Optional<KeyRange> rest) {}

  /**
   * Finds the keys with a lease by a scan of their versions, without the index.
   *
   * @param maxBytes size of the keys found at which the page ends
   * @param afterVersion may pause the scan
   */
  public LeasedKeyPage scanLeasedKeys(KeyRange range, int maxBytes, Runnable afterVersion) {
    List<LeasedKey> found = new ArrayList<>();
    try (VersionCursor versions = VersionCursor.uncached(store.database(), range)) {
      byte @Nullable [] last = null;
      long bytes = 0;
      for (versions.start(); versions.isValid(); versions.next()) {
        byte[] place = versions.place();
        if (last == null || !VersionKey.sameKey(last, place)) {
          if (bytes >= maxBytes) {
            return new LeasedKeyPage(
                found, Optional.of(KeyRange.of(VersionKey.key(place), range.end())));
          }
          Version newest = versions.version(/* value= */ false);
          if (newest.isLive() && newest.lease() != 0) {
            found.add(new LeasedKey(VersionKey.key(place), newest.lease(), newest.modRevision()));
            bytes += place.length;
          }
        }
        last = place;
        afterVersion.run();
      }
    }
    return new LeasedKeyPage(found, Optional.empty());
  }

  /** Returns the registrations from a lease on, until they have about this many bytes. */
  public List<Registration> registrations(RegionId region, long fromLease, int maxBytes) {
    return LeaseColumnFamily.registrations(store.database(), region, fromLease, maxBytes);
  }

  /**
   * Returns the leases in the range that this region owns, without their key ranges, ordered by id
   * as unsigned number.
   */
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
