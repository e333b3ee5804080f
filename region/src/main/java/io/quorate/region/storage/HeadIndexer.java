package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.column.VersionCursor;
import io.quorate.region.storage.format.Head;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts what older builds have written in one replica, step by step, while the replica serves.
 * Gives each key its head, and moves short newest versions into their heads if the store allows
 * that. Each step is one atomic write that changes the result of no read. Starts again after a
 * crash. Not thread-safe.
 *
 * <p>Must run on the thread of garbage collection. Otherwise a key could be deleted and collected
 * between the read of its version and the write of its head.
 */
public final class HeadIndexer {
  private static final Logger LOG = LoggerFactory.getLogger(HeadIndexer.class);

  /** Size of the keys and values after which a step ends. */
  private static final int STEP_BYTES = 1 << 20;

  private final SharedStore store;
  private final RegionStore region;
  private final HeadIndex index;
  private final ReplicaIndex.Stage goal;
  private final DataMark mark;
  private KeyRange remaining;
  private long indexed;
  private long movedBytes;

  /** The newest version of a key in {@code data}, with the head that it should have. */
  private record Found(Bytes key, Version version, Head head) {}

  private HeadIndexer(
      SharedStore store, RegionStore region, HeadIndex index, ReplicaIndex.Stage goal) {
    this.store = store;
    this.region = region;
    this.index = index;
    this.goal = goal;
    this.mark = DataMark.of(region);
    this.remaining = mark.region().range();
  }

  /** Returns an indexer; empty if the replica has the layout of its store. */
  static Optional<HeadIndexer> of(SharedStore store, RegionStore region) {
    HeadIndex index = store.database().heads();
    ReplicaIndex.Stage goal = store.database().hasVersionsInPlace()
        ? ReplicaIndex.Stage.CONVERTED
        : ReplicaIndex.Stage.COMPLETE;
    if (index == null || region.index().stage().compareTo(goal) >= 0) {
      return Optional.empty();
    }
    HeadIndexer indexer = new HeadIndexer(store, region, index, goal);
    // Waits for an apply write that began in the former layout.
    return region.index().whileUnchanged(indexer.mark, () -> {})
        ? Optional.of(indexer)
        : Optional.empty();
  }

  /**
   * Converts the next keys. Blocks on disk I/O.
   *
   * @return whether the indexer has ended: all keys are done, or the replica has changed and needs
   *     a new indexer
   */
  public boolean step(int maxKeys) {
    List<Found> found = new ArrayList<>();
    boolean more;
    try (VersionCursor versions = VersionCursor.ofData(store.database(), remaining)) {
      long bytes = 0;
      for (versions.start();
          versions.isValid() && found.size() < maxKeys && bytes < STEP_BYTES;
          versions.advanceTo(VersionKey.after(versions.place()))) {
        Found next = read(versions);
        found.add(next);
        bytes += next.key().length() + next.head().valueBytes();
      }
      more = versions.isValid();
      if (more) {
        remaining = new KeyRange(VersionKey.key(versions.place()), remaining.end());
      }
    }
    if (!write(found)) {
      return true;
    }
    indexed += found.size();
    if (!more && region.index().reach(mark, goal) && indexed > 0) {
      LOG.info(
          "newest versions indexed: region={} keys={} moved_bytes={}",
          mark.region().id(),
          indexed,
          movedBytes);
    }
    return !more;
  }

  private Found read(VersionCursor versions) {
    Version version = versions.version(true);
    byte[] record = versions.recordStart();
    return new Found(
        VersionKey.key(versions.place()),
        version,
        goal == ReplicaIndex.Stage.CONVERTED && store.layout().fitsInPlace(version)
            ? Head.inPlace(version, VersionRecord.client(record), VersionRecord.sequence(record))
            : Head.of(version));
  }

  private boolean write(List<Found> found) {
    return region
        .index()
        .update(mark, index, found.stream().map(Found::key).toList(), (stored, batch) -> {
          for (int i = 0; i < found.size(); i++) {
            convert(found.get(i), stored.get(i), batch);
          }
        });
  }

  private void convert(Found found, @Nullable Head stored, WriteBatchEncoder batch) {
    // Every write replaces the head, so any other one means that the key has a later version.
    if (stored != null && !stored.equals(Head.SEARCH) && !stored.equals(Head.of(found.version()))) {
      return;
    }
    // A deleted key, of which release 741beee4 could leave a version behind. It must not return.
    if (stored == null && region.index().isComplete()) {
      return;
    }
    if (!found.head().equals(stored)) {
      index.put(batch, found.key(), found.head());
    }

    if (found.head().inPlace()) {
      byte[] place = VersionKey.encode(Keyspace.USER, found.key(), found.version());
      batch.delete(store.database().dataId(), place);
      movedBytes += place.length + found.head().valueBytes();
    } else if (store.database().hasVersionsInPlace()) {
      store.database().blobs().add(batch, found.key(), found.version());
    }
  }

  /** Returns the size of the moved versions. They take their space twice until a compaction. */
  public long movedBytes() {
    return movedBytes;
  }
}
