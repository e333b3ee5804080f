package io.quorate.region.history;

import io.quorate.failure.CorruptDataException;
import io.quorate.model.RegionId;
import io.quorate.region.storage.HeadIndexer;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Indexes the newest versions of a store's replicas, one replica after the other. Not thread-safe.
 * Blocks on disk I/O.
 */
final class IndexingQueue {
  private static final Logger LOG = LoggerFactory.getLogger(IndexingQueue.class);

  /** Number of keys in one step. Apply of the region waits while their heads are written. */
  private static final int STEP_KEYS = 512;

  /**
   * Steps in one tick of garbage collection. The pause after the tick leaves most of the time to
   * requests.
   */
  private static final int STEPS_PER_TICK = 8;

  /**
   * Size of the moved versions from which the files of a replica are compacted after its
   * conversion.
   */
  private static final long REWRITE_BYTES = 16 << 20;

  private record Indexing(RegionId region, HeadIndexer indexer) {}

  /** Replicas with corrupt versions. They must not delay the others. */
  private final Set<RegionId> corrupt = new HashSet<>();

  private Optional<Indexing> inProgress = Optional.empty();

  private final Consumer<RegionId> rewrite;

  /** @param rewrite requests a compaction of a replica's files */
  IndexingQueue(Consumer<RegionId> rewrite) {
    this.rewrite = rewrite;
  }

  /** Runs the steps of one tick. Returns whether work is left. */
  boolean tick(Collection<? extends GcReplica> regions) {
    if (regions.stream().anyMatch(GcReplica::lacksSpace)) {
      return false;
    }
    corrupt.removeIf(
        id -> regions.stream().noneMatch(region -> region.descriptor().id().equals(id)));
    for (int step = 0; step < STEPS_PER_TICK; step++) {
      Optional<Indexing> current = inProgress.or(() -> next(regions));
      if (current.isEmpty()) {
        return false;
      }
      // An indexer whose step throws is not used again.
      inProgress = Optional.empty();
      if (continues(current.get())) {
        inProgress = current;
      } else if (current.get().indexer().movedBytes() >= REWRITE_BYTES) {
        rewrite.accept(current.get().region());
      }
    }
    return true;
  }

  private Optional<Indexing> next(Collection<? extends GcReplica> regions) {
    return regions.stream()
        .filter(region -> !corrupt.contains(region.descriptor().id()))
        .flatMap(region ->
            region
                .indexHeads()
                .map(indexer -> new Indexing(region.descriptor().id(), indexer))
                .stream())
        .findFirst();
  }

  private boolean continues(Indexing current) {
    try {
      return !current.indexer().step(STEP_KEYS);
    } catch (CorruptDataException e) {
      LOG.error(
          "replica not indexed, run 'quorate region check': region={} cause={}",
          current.region(),
          e.getMessage());
      corrupt.add(current.region());
      return false;
    }
  }
}
