package io.quorate.region.history;

import io.quorate.region.storage.HeadIndexer;
import java.util.Collection;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Indexes the newest versions of a store's replicas, one replica after the other. Not thread-safe. Blocks on disk I/O. */
final class IndexingTurns {
  /** Number of keys in one step. Apply of the region waits while their heads are written. */
  private static final int STEP_KEYS = 512;

  /** Steps in one tick of garbage collection. The pause after the tick leaves most of the time to requests. */
  private static final int STEPS_PER_TICK = 8;

  private @Nullable HeadIndexer indexer;

  /** Runs the steps of one tick. Returns whether work is left. */
  boolean tick(Collection<? extends GcReplica> regions) {
    Iterator<? extends GcReplica> next = regions.iterator();
    for (int step = 0; step < STEPS_PER_TICK; step++) {
      HeadIndexer running = indexer;
      // An indexer whose step fails is not used again.
      indexer = null;
      while (running == null && next.hasNext()) {
        running = next.next().indexHeads().orElse(null);
      }
      if (running == null) {
        return false;
      }
      indexer = running.step(STEP_KEYS) ? null : running;
    }
    return true;
  }
}
