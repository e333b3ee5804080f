package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.column.VersionCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Removes old versions by the change index, from the GC checkpoint up to the GC safe point, in
 * steps. A step may end inside a revision. Owned by a {@link GcPass}.
 */
/*
 * The index names the version that a put replaced. But restored and copied versions can share a position, and then hide each
 * other in the index. A version that stayed behind would appear again without its tombstone. So all versions under a
 * tombstone are searched.
 */
final class ChangeIndexGc implements GcPass.Work {
  private final StoreDatabase database;
  private final RegionDescriptor region;
  private final long goal;

  /**
   * Last revision whose changes make the versions under them removable: the goal, or the GC safe
   * point.
   */
  private final long lastReplacing;

  private final Supplier<Removals> newRemovals;

  /** Key of the next index entry. */
  private byte[] next;

  private long removed;
  private long removedBytes;
  private long visited;

  /** A change with the storage key of its version. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Indexed(ChangeRecord.Change change, byte[] version) {}

  ChangeIndexGc(
      StoreDatabase database,
      RegionDescriptor region,
      long collected,
      long goal,
      long lastReplacing,
      Supplier<Removals> newRemovals) {
    this.newRemovals = newRemovals;
    this.database = database;
    this.region = region;
    this.goal = goal;
    this.lastReplacing = lastReplacing;
    this.next = ChangeRecord.key(region.id(), collected + 1, 0);
  }

  @Override
  public OptionalLong step(int records) throws RocksDBException {
    // For each key: its first change of the step, with the version of its last one.
    Map<Bytes, Indexed> spans = new TreeMap<>();
    List<Indexed> atSafePoint = new ArrayList<>();
    Removals removals = newRemovals.get();
    try (Slice upper = new Slice(ChangeRecord.key(region.id(), lastReplacing + 1, 0));
        ReadOptions options = new ReadOptions()
            .setTotalOrderSeek(true)
            .setFillCache(false)
            .setIterateUpperBound(upper);
        RocksIterator entry =
            database.db().newIterator(database.family(StoreDatabase.CHANGES), options)) {
      entry.seek(next);
      for (int seen = 0; seen < records && StoreDatabase.isValid(entry); seen++, entry.next()) {
        visited++;
        ChangeRevision position = ChangeRecord.position(entry.key());
        ChangeRecord.Change change = ChangeRecord.decode(entry.value());
        if (!region.range().contains(change.key())) {
          continue;
        }
        byte[] version = VersionKey.encode(
            Keyspace.USER, change.key(), position.revision(), position.sub(), change.delete());
        if (position.revision() > goal) {
          atSafePoint.add(new Indexed(change, version));
        } else {
          Indexed earlier = spans.get(change.key());
          spans.put(
              change.key(), new Indexed(earlier == null ? change : earlier.change(), version));
          if (earlier != null) {
            removals.add(earlier.version());
          }
        }
      }
      removeReplaced(spans.values(), atSafePoint, removals);
      removed += removals.written();
      removedBytes += removals.measuredBytes();
      if (!StoreDatabase.isValid(entry)) {
        return OptionalLong.empty();
      }
      next = entry.key();
      return OptionalLong.of(Math.min(goal, ChangeRecord.position(next).revision()) - 1);
    }
  }

  /** Removes the versions under the changes. A tombstone below the safe point follows them. */
  private void removeReplaced(
      Collection<Indexed> spans, List<Indexed> atSafePoint, Removals removals) {
    if (!spans.isEmpty()) {
      // The search must not find what is already on the list.
      removals.write();
    }

    for (Indexed span : spans) {
      removeUnder(span, removals);
      if (VersionKey.isTombstone(span.version())) {
        removals.addTombstone(span.version());
      }
    }
    for (Indexed change : atSafePoint) {
      removeUnder(change, removals);
    }
    removals.write();
  }

  private void removeUnder(Indexed kept, Removals removals) {
    byte[] version = kept.version();
    Optional<ChangeRevision> replaced = kept.change().replaced();
    if (replaced.isEmpty() || VersionKey.isTombstone(version)) {
      // Bounded by the key: the next record in data may lie behind many deleted ones.
      try (VersionCursor versions =
          VersionCursor.ofData(database, KeyRange.single(kept.change().key()))) {
        for (versions.advanceTo(
                VersionKey.seekFrom(version, Math.min(goal, VersionKey.revision(version))));
            versions.isValid();
            versions.next()) {
          // The versions of a key are stored from the newest to the oldest.
          if (Arrays.compareUnsigned(versions.place(), version) > 0) {
            removals.add(versions);
          }
        }
      }
    } else if (!replaced.get().equals(ChangeRecord.NOTHING) && replaced.get().revision() <= goal) {
      removals.add(VersionKey.encode(
          Keyspace.USER,
          kept.change().key(),
          replaced.get().revision(),
          replaced.get().sub(),
          false));
    }
  }

  @Override
  public long removed() {
    return removed;
  }

  @Override
  public long removedBytes() {
    return removedBytes;
  }

  @Override
  public long visited() {
    return visited;
  }
}
