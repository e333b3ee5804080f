package io.quorate.region.storage;

import io.quorate.model.RegionId;
import io.quorate.region.storage.column.StoreDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Iterates over the change index of one or several region ids, in the order of the changes. Shows
 * the state at its creation. {@link ChangeReader#changes} has checked whether the index is
 * complete. Not thread-safe. Must be closed.
 */
public final class ChangeScan implements AutoCloseable {
  private final List<Lane> lanes = new ArrayList<>();
  private final boolean cached;

  /** Iterator over the changes of one region id. */
  private static final class Lane {
    private final SharedStore store;
    private final Slice upper;
    private final ReadOptions options;
    private final RocksIterator entries;
    private @Nullable IndexedChange head;
    private ChangeRecord.@Nullable Change entry;

    Lane(SharedStore store, RegionId region, ChangeRevision after, long upTo, boolean cached) {
      this.store = store;
      this.upper = new Slice(ChangeRecord.key(region, upTo + 1, 0));
      this.options = new ReadOptions().setFillCache(cached).setIterateUpperBound(upper);
      this.entries = store
          .database()
          .db()
          .newIterator(store.database().family(StoreDatabase.CHANGES), options);
      entries.seek(
          after.isEnd()
              ? ChangeRecord.key(region, after.revision() + 1, 0)
              : ChangeRecord.key(region, after.revision(), after.sub() + 1));
      fetch();
    }

    void fetch() {
      store.database().countRecordsRead(1);
      if (entries.isValid()) {
        ChangeRecord.Change change = ChangeRecord.decode(entries.value());
        entry = change;
        head =
            new IndexedChange(ChangeRecord.position(entries.key()), change.key(), change.delete());
        return;
      }
      head = null;
      try {
        entries.status();
      } catch (RocksDBException e) {
        throw store.database().readFailed("reading changes", e);
      }
    }

    void close() {
      entries.close();
      options.close();
      upper.close();
    }
  }

  ChangeScan() {
    this(/* cached= */ true);
  }

  private ChangeScan(boolean cached) {
    this.cached = cached;
  }

  /** Returns an empty scan whose blocks are not cached. */
  static ChangeScan uncached() {
    return new ChangeScan(/* cached= */ false);
  }

  /** Scans the index entries that one region has written itself. */
  public static ChangeScan of(SharedStore store, RegionId region, ChangeRevision after, long upTo) {
    ChangeScan scan = new ChangeScan();
    scan.add(store, region, after, upTo);
    return scan;
  }

  /**
   * Adds the index entries of a region id. Must be called before the first {@link #next}.
   *
   * @param after position of the last change that is not needed
   * @param upTo last revision to return
   */
  void add(SharedStore store, RegionId region, ChangeRevision after, long upTo) {
    if (upTo >= after.revision()) {
      lanes.add(new Lane(store, region, after, upTo, cached));
    }
  }

  /** Returns the next change; null at the end. */
  public @Nullable IndexedChange next() {
    Lane first = first();
    if (first == null) {
      return null;
    }
    IndexedChange next = first.head;
    first.entries.next();
    first.fetch();
    return next;
  }

  /** Like {@link #next}, but returns the whole entry. There must be one. */
  ChangeRecord.Change nextEntry() {
    ChangeRecord.Change entry = Objects.requireNonNull(Objects.requireNonNull(first()).entry);
    next();
    return entry;
  }

  /** Returns the change that {@link #next} will return, without moving. */
  public @Nullable IndexedChange peek() {
    Lane first = first();
    return first == null ? null : first.head;
  }

  private @Nullable Lane first() {
    Lane first = null;
    for (Lane lane : lanes) {
      IndexedChange head = lane.head;
      if (head != null
          && (first == null
              || first.head == null
              || head.place().compareTo(first.head.place()) < 0)) {
        first = lane;
      }
    }
    return first;
  }

  @Override
  public void close() {
    lanes.forEach(Lane::close);
  }
}
