package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.Keyspace;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.mvcc.BigEndian;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.StoreDatabase;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Removes old versions by the change index, from the GC checkpoint up to the goal, in steps. The index contains every
 * version of this span, and each key has at most one version below it. The first entry of a key names that one; after an entry of an older build it is searched. Owned by a
 * {@link GcPass}.
 */
final class ChangeIndexGc implements GcPass.Work {
  private final StoreDatabase database;
  private final RegionDescriptor region;
  private final long goal;
  private final Supplier<Removals> newRemovals;
  private long upTo;
  private long removed;
  private long visited;

  /**
   * The changes of one key in a step.
   *
   * @param newest storage key of the last one
   */
  private record Span(ChangeRecord.Change first, Bytes newest) {}

  ChangeIndexGc(
      StoreDatabase database,
      RegionDescriptor region,
      long collected,
      long goal,
      Supplier<Removals> newRemovals) {
    this.newRemovals = newRemovals;
    this.database = database;
    this.region = region;
    this.goal = goal;
    this.upTo = collected;
  }

  @Override
  public long step(int records) throws RocksDBException {
    TreeMap<Bytes, Span> newest = new TreeMap<>();
    long reached = goal;
    Removals removals = newRemovals.get();
    try (Slice upper = new Slice(ChangeRecord.key(region.id(), goal + 1, 0));
        ReadOptions options = new ReadOptions()
            .setTotalOrderSeek(true)
            .setFillCache(false)
            .setIterateUpperBound(upper);
        RocksIterator change =
            database.db().newIterator(database.family(StoreDatabase.CHANGES), options)) {
      int seen = 0;
      long revision = upTo;
      for (change.seek(ChangeRecord.key(region.id(), upTo + 1, 0));
          change.isValid();
          change.next()) {
        byte[] place = change.key();
        long next = BigEndian.getLong(place, Long.BYTES);
        if (seen >= records && next != revision) {
          reached = revision;
          break;
        }
        seen++;
        revision = next;
        ChangeRecord.Change recorded = ChangeRecord.decode(change.value());
        if (region.range().contains(recorded.key())) {
          byte[] version = VersionKey.encode(
              Keyspace.USER,
              recorded.key(),
              revision,
              BigEndian.getInt(place, 2 * Long.BYTES),
              recorded.delete());
          Span earlier = newest.get(recorded.key());
          newest.put(
              recorded.key(),
              new Span(earlier == null ? recorded : earlier.first(), Bytes.wrap(version)));
          if (earlier != null) {
            removals.add(earlier.newest().unsafeArray());
          }
        }
      }
      change.status();
      visited += seen;
      removeBelow(newest, removals);
      removals.write();
      removed += removals.written();
    }
    upTo = reached;
    return reached;
  }

  /**
   * Removes the versions below the span, which are older than all in it. A tombstone with no versions left under it is
   * removed last.
   */
  private void removeBelow(Map<Bytes, Span> spans, Removals removals) throws RocksDBException {
    try (RocksIterator version =
        database.db().newIterator(database.data(), database.pointOptions())) {
      for (Span span : spans.values()) {
        byte[] kept = span.newest().unsafeArray();
        Optional<ChangeRevision> replaced = span.first().replaced();
        // Copied changes may share a position and hide each other in the index. A version that is
        // missed here would
        // appear again without its tombstone, so the versions of a deleted key are always searched.
        if (replaced.isEmpty() || VersionKey.isTombstone(kept)) {
          version.seek(VersionKey.seekFrom(kept, upTo));
          while (version.isValid() && VersionKey.sameKey(kept, version.key())) {
            removals.add(version.key());
            version.next();
          }
          version.status();
        } else if (!replaced.get().equals(ChangeRecord.NOTHING)) {
          removals.add(VersionKey.encode(
              Keyspace.USER,
              span.first().key(),
              replaced.get().revision(),
              replaced.get().sub(),
              false));
        }
        if (VersionKey.isTombstone(kept)) {
          removals.addTombstone(kept);
        }
      }
    }
  }

  @Override
  public long removed() {
    return removed;
  }

  @Override
  public long visited() {
    return visited;
  }
}
