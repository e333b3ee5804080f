package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.Keyspace;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.mvcc.BigEndian;
import io.quorate.region.mvcc.VersionKey;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Removes old versions by the change index, from the GC checkpoint up to the goal, in steps. The index contains every
 * version of this span, and each key has at most one version below it. So only that one must be searched. Owned by a
 * {@link GcPass}.
 */
final class ChangeIndexGc implements GcPass.Work {
  private final SharedStore store;
  private final RegionDescriptor region;
  private final long goal;
  private long upTo;
  private long removed;
  private long visited;

  ChangeIndexGc(SharedStore store, RegionDescriptor region, long collected, long goal) {
    this.store = store;
    this.region = region;
    this.goal = goal;
    this.upTo = collected;
  }

  @Override
  public long step(int records) throws RocksDBException {
    TreeMap<Bytes, byte[]> newest = new TreeMap<>();
    long reached = goal;
    try (GcPass.Removals removals = new GcPass.Removals(store);
        Slice upper = new Slice(ChangeRecord.key(region.id(), goal + 1, 0));
        ReadOptions options = new ReadOptions()
            .setTotalOrderSeek(true)
            .setFillCache(false)
            .setIterateUpperBound(upper);
        RocksIterator change = store.db().newIterator(store.family(SharedStore.CHANGES), options)) {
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
          byte @Nullable [] superseded = newest.put(recorded.key(), version);
          if (superseded != null) {
            removals.add(superseded);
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
  private void removeBelow(Map<Bytes, byte[]> newest, GcPass.Removals removals)
      throws RocksDBException {
    try (RocksIterator version = store.db().newIterator(store.data(), store.pointOptions())) {
      for (Map.Entry<Bytes, byte[]> key : newest.entrySet()) {
        byte[] kept = key.getValue();
        version.seek(VersionKey.seekFrom(kept, upTo));
        while (version.isValid() && VersionKey.sameKey(kept, version.key())) {
          removals.add(version.key());
          version.next();
        }
        version.status();
        if (VersionKey.isTombstone(kept)) {
          removals.add(kept);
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
