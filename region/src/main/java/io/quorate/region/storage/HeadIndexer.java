package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.KeyWalk;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.column.RocksWalk;
import io.quorate.region.storage.format.Head;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the keys of one replica to the {@link HeadIndex}, step by step, while the replica serves: those that were written
 * before the store had the index, or that came by a snapshot. Starts again after a crash. Not thread-safe.
 *
 * <p>Must run on the thread of garbage collection. Otherwise a key could be deleted and collected between the read of its
 * version and the write of its head.
 */
public final class HeadIndexer {
  private static final Logger LOG = LoggerFactory.getLogger(HeadIndexer.class);

  /** Size of the keys and values after which a step ends. */
  private static final int STEP_BYTES = 1 << 20;

  private final SharedStore store;
  private final ReplicaIndex replica;
  private final HeadIndex index;
  private final RegionStore.Mark mark;
  private KeyRange remaining;
  private long indexed;

  private HeadIndexer(SharedStore store, RegionStore region, HeadIndex index) {
    this.store = store;
    this.replica = region.index();
    this.index = index;
    this.mark = region.mark();
    this.remaining = mark.region().range();
  }

  /** Returns an indexer; empty if the store has no index, or that of the replica is complete. */
  static Optional<HeadIndexer> of(SharedStore store, RegionStore region) {
    HeadIndex index = store.database().heads();
    if (index == null || region.index().isComplete()) {
      return Optional.empty();
    }
    HeadIndexer indexer = new HeadIndexer(store, region, index);
    // Waits for an apply write that began before the index existed. All later ones contain heads.
    return region.index().whileUnchanged(indexer.mark, () -> {})
        ? Optional.of(indexer)
        : Optional.empty();
  }

  /**
   * Indexes the next keys. Blocks on disk I/O.
   *
   * @return whether the indexer has ended: the index is complete, or the replica has changed and needs a new indexer
   */
  public boolean step(int maxKeys) {
    List<Bytes> keys = new ArrayList<>();
    List<Head> heads = new ArrayList<>();
    boolean more;
    try (KeyWalk walk =
        new RocksWalk(store.database(), remaining, VersionSource.NEWEST, /* values= */ true)) {
      long bytes = 0;
      for (more = walk.next();
          more && keys.size() < maxKeys && bytes < STEP_BYTES;
          more = walk.next()) {
        Bytes key = walk.key();
        Head head = Head.of(walk.version());
        keys.add(key);
        heads.add(head);
        bytes += key.length() + head.valueBytes();
      }
      if (more) {
        remaining = new KeyRange(walk.key(), remaining.end());
      }
    }
    if (!replica.addMissing(mark, index, keys, heads)) {
      return true;
    }
    indexed += keys.size();
    if (!more && replica.complete(mark) && indexed > 0) {
      LOG.info("newest versions indexed: region={} keys={}", mark.region().id(), indexed);
    }
    return !more;
  }
}
