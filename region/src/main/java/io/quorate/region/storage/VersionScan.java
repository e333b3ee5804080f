package io.quorate.region.storage;

import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.DataRange;
import io.quorate.region.storage.column.VersionCursor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the changes of a range in its versions, for readers that cannot rely on the change index
 * (decision 9). Reads all keys of the range without values, in steps of limited size. Holds no
 * resources between two steps. Internal. Not thread-safe.
 */
public final class VersionScan {
  /** A step reads at most this many versions for each change that it may return. */
  private static final int VERSIONS_PER_CHANGE = 4;

  /** Size of the keys after which a step ends. */
  private static final int STEP_BYTES = 2 << 20;

  private final SharedStore store;
  private final KeyRange range;
  private final ChangeRevision after;
  private final long upTo;

  /** Storage key at which the next step starts; null at the end. */
  private byte @Nullable [] from;

  VersionScan(SharedStore store, KeyRange range, ChangeRevision after, long upTo) {
    this.store = store;
    this.range = range;
    this.after = after;
    this.upTo = upTo;
    this.from = DataRange.lower(range);
  }

  public boolean isDone() {
    return from == null;
  }

  /**
   * Reads the next keys. Blocks on disk I/O.
   *
   * @param max maximum number of changes to return, at least 1
   * @return the changes of these keys, in the order of the history
   */
  public List<IndexedChange> step(int max) {
    List<IndexedChange> changes = new ArrayList<>();
    if (from == null) {
      return changes;
    }
    try (VersionCursor versions = VersionCursor.uncached(store.database(), range)) {
      long left = (long) max * VERSIONS_PER_CHANGE;
      long bytes = 0;
      for (versions.advanceTo(from);
          versions.isValid() && left > 0 && changes.size() < max && bytes < STEP_BYTES;
          versions.next(), left--) {
        byte[] at = versions.place();
        ChangeRevision position = new ChangeRevision(VersionKey.revision(at), VersionKey.sub(at));
        if (position.revision() <= upTo && position.compareTo(after) > 0) {
          changes.add(new IndexedChange(position, VersionKey.key(at), VersionKey.isTombstone(at)));
          bytes += at.length;
        }
      }

      from = versions.isValid() ? versions.place() : null;
    }
    changes.sort(Comparator.comparing(IndexedChange::place));
    return changes;
  }
}
