package io.quorate.region.replica;

import io.quorate.concurrent.Termination;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.storage.SharedStore;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the removals of replicas, each after the flush that {@link ReplicaDeletion} needs. On a
 * saturated disk that flush takes many seconds. So the queue waits for it on a thread of its own,
 * without the engine's lock, and waiting removals share the next flush. Thread-safe.
 */
final class RemovalQueue implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RemovalQueue.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  /** A replica may apply its last entries during the first flush. */
  private static final int MAX_FLUSHES = 2;

  private final SharedStore store;
  private final RaftDatabase database;
  private final ExecutorService thread;
  private final Set<RegionId> queued = ConcurrentHashMap.newKeySet();

  /** @param thread is shut down with the queue */
  RemovalQueue(SharedStore store, RaftDatabase database, ExecutorService thread) {
    this.store = store;
    this.database = database;
    this.thread = thread;
  }

  /**
   * Queues a removal, unless the region has one in the queue or the queue is closed. PD orders the
   * removal of a replica again while the store reports it.
   */
  void add(RegionId region, Runnable removal) {
    if (queued.add(region)) {
      try {
        thread.execute(() -> run(region, removal));
      } catch (RejectedExecutionException e) {
        LOG.debug("replica removal rejected, store is stopping: region={}", region);
      }
    }
  }

  private void run(RegionId region, Runnable removal) {
    try {
      // A flush may outlast the timeout of close, and the database is closed after it.
      for (int flushes = 0; !thread.isShutdown(); flushes++) {
        if (flushes == MAX_FLUSHES || store.isFlushed(region)) {
          removal.run();
          return;
        }
        database.flushReplayable();
      }
    } catch (RuntimeException e) {
      // Catch all exceptions: the failure of one replica must not affect others.
      LOG.error("replica removal failed: region={}", region, e);
    } finally {
      queued.remove(region);
    }
  }

  /** Drops the removals that have not begun. */
  @Override
  public void close() {
    if (!Termination.drain(thread, CLOSE_TIMEOUT)) {
      LOG.warn("replica removal is still running: elapsed_s={}", CLOSE_TIMEOUT.toSeconds());
    }
  }
}
