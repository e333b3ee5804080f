package io.quorate.region.mvcc;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Optional;

/** Provides versions of keys: from storage, or from pending writes on top of another source. */
public interface VersionSource {
  /** Revision that stands for the newest state. */
  long NEWEST = Long.MAX_VALUE;

  /**
   * Returns the newest version of the key: a tombstone if it was deleted, {@link Version#NONE} if
   * it never existed.
   */
  Version newest(Bytes key);

  /**
   * Returns the same as {@link #newest}, but the value may be missing. For callers that do not use
   * the value.
   */
  default Version head(Bytes key) {
    return newest(key);
  }

  /**
   * Returns the newest version at or below the revision: a tombstone or {@link Version#NONE} as for
   * {@link #newest}.
   */
  Version at(Bytes key, long revision);

  /**
   * Iterates in ascending order over the keys of the range at the revision. Keys deleted by then
   * may be included.
   *
   * @param values whether to load values
   */
  KeyCursor keyCursor(KeyRange range, long revision, boolean values);

  /**
   * Same as {@link #keyCursor}, in descending order. The default holds the whole range in memory,
   * so every source over stored data overrides it.
   */
  default KeyCursor scanReverse(KeyRange range, long revision, boolean values) {
    try (KeyCursor ascending = keyCursor(range, revision, values)) {
      return new BufferedReverseScan(ascending);
    }
  }

  /**
   * Counts the live keys of the range faster than a walk; empty if this source cannot.
   *
   * @param revision up to which everything is written
   */
  default Optional<KeyCounter> counter(KeyRange range, long revision) {
    return Optional.empty();
  }

  /**
   * Returns a range around a deleted key that is known to have no live key at the revision.
   *
   * @param revision up to which everything is written
   */
  default Optional<KeyRange> emptyAround(Bytes key, long revision) {
    return Optional.empty();
  }
}
