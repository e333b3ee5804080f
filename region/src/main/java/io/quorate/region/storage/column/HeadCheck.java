package io.quorate.region.storage.column;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.storage.format.Head;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/**
 * Compares the {@link HeadIndex} of a replica with its versions, in one snapshot. Stateless. Blocks
 * on disk I/O.
 */
public final class HeadCheck {
  /** Maximum number of keys that one check returns. */
  public static final int MAX_KEYS = 20;

  private HeadCheck() {}

  /**
   * Returns the first keys of the range whose heads differ from their newest versions.
   *
   * @param complete whether every live key must have a head
   * @param afterKey may end the check by an exception
   */
  public static List<Bytes> mismatches(
      StoreDatabase database,
      KeyRange range,
      Snapshot snapshot,
      boolean complete,
      Runnable afterKey)
      throws RocksDBException {
    RegionColumnRanges.FamilySlice slice = HeadIndex.slice(range);
    try (Slice upper = new Slice(slice.upper().unsafeArray());
        ReadOptions options = new ReadOptions()
            .setSnapshot(snapshot)
            .setFillCache(false)
            .setIterateUpperBound(upper);
        RocksIterator heads = database.db().newIterator(database.family(slice.family()), options);
        KeyCursor keys = new VersionScan(
            VersionCursor.pinned(database, range, snapshot),
            VersionSource.NEWEST,
            /* values= */ true)) {
      heads.seek(slice.lower().unsafeArray());
      List<Bytes> found = new ArrayList<>();
      while (found.size() < MAX_KEYS) {
        Optional<Bytes> key = keys.next() ? Optional.of(keys.key()) : Optional.empty();
        // Only the head of a deleted key may outlive its versions.
        for (;
            heads.isValid()
                && (key.isEmpty() || HeadIndex.userKey(heads.key()).compareTo(key.get()) < 0);
            heads.next()) {
          if (found.size() < MAX_KEYS && Head.decode(heads.value()).version().isLive()) {
            found.add(HeadIndex.userKey(heads.key()));
          }
        }
        heads.status();
        if (key.isEmpty()) {
          break;
        }
        if (!matches(heads, keys, complete) && found.size() < MAX_KEYS) {
          found.add(key.get());
        }
        afterKey.run();
      }
      return found;
    }
  }

  /** Checks the current key, and passes its head. */
  private static boolean matches(RocksIterator heads, KeyCursor keys, boolean complete) {
    if (!heads.isValid() || !HeadIndex.userKey(heads.key()).equals(keys.key())) {
      return !complete || !keys.isLive();
    }
    Head head = Head.decode(heads.value());
    heads.next();
    return head.inPlace()
        ? head.version().equals(keys.version())
        : head.equals(Head.SEARCH) || head.equals(Head.of(keys.version()));
  }
}
