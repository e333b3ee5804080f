package io.quorate.region.lease;

import io.quorate.model.Bytes;
import io.quorate.region.mvcc.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One change of a region's lease records. Written together with the mutations of the same command.
 */
public sealed interface LeaseChange {
  /** Returns the lease id; 0 for an {@link Expiry}. */
  long lease();

  /**
   * Change of the record in the owner region.
   *
   * @param now new record; null if the lease was removed
   */
  record Owned(long lease, @Nullable LeaseRecord now) implements LeaseChange {}

  /** Change of a registration in a region with keys of the lease. */
  record Registered(long lease, Registration now) implements LeaseChange {}

  /**
   * Change of the index from leases to keys.
   *
   * @param attached whether the key is attached to the lease; false if it was detached
   */
  record Key(long lease, Bytes key, boolean attached) implements LeaseChange {}

  /**
   * Change of the index of keys with a time to live.
   *
   * @param now null if the key has no time to live any more
   */
  record Expiry(Bytes key, @Nullable KeyExpiry now) implements LeaseChange {
    @Override
    public long lease() {
      return 0;
    }
  }

  /** Adds the index changes that follow from a new version of a key. */
  static void addMoves(Bytes key, Version before, Version after, List<LeaseChange> to) {
    addMoves(key, before, after, 0, to);
  }

  /**
   * Same, for a version that may be restored.
   *
   * @param restoredAt revision of the restoring command; 0 for other commands
   */
  static void addMoves(
      Bytes key, Version before, Version after, long restoredAt, List<LeaseChange> to) {
    if (after.ttlMillis() > 0) {
      to.add(
          new Expiry(key, new KeyExpiry(key, after.modRevision(), after.ttlMillis(), restoredAt)));
    } else if (before.ttlMillis() > 0) {
      to.add(new Expiry(key, null));
    }
    if (before.lease() != after.lease()) {
      if (before.lease() != 0) {
        to.add(new Key(before.lease(), key, false));
      }
      if (after.lease() != 0) {
        to.add(new Key(after.lease(), key, true));
      }
    }
  }
}
