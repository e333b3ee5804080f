package io.quorate.region.lease;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The lease records of a region, as commands see them. */
public interface LeaseView {
  /** Returns the record of the lease; null if it does not exist or another region owns it. */
  @Nullable
  LeaseRecord owned(long lease);

  /** Returns this region's registration of the lease; null if there is none. */
  @Nullable
  Registration registration(long lease);

  /**
   * Returns keys of the range that are indexed under the lease, in key order. The newest version of
   * a key decides whether it is still attached.
   */
  List<Bytes> keys(long lease, KeyRange range, int limit);

  /** Passes the same keys as {@link #keys} to a visitor, until it returns false. */
  default void visitKeys(long lease, KeyRange range, Predicate<Bytes> visitor) {
    for (Bytes key : keys(lease, range, Integer.MAX_VALUE)) {
      if (!visitor.test(key)) {
        return;
      }
    }
  }

  /** Returns when the time to live of a key has started; empty if it has none. */
  default Optional<KeyExpiry> expiry(Bytes key) {
    return Optional.empty();
  }

  /** Returns the term of the entry that is being applied; 0 outside of apply. */
  long term();

  /** Returns whether the key may be put under the lease. */
  default boolean admits(long lease, Bytes key) {
    Registration known = registration(lease);
    return known != null && known.isLive() && known.known().contains(key);
  }
}
