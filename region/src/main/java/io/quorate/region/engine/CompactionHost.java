package io.quorate.region.engine;

import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.Termination;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.history.GcLoop;
import io.quorate.region.storage.RangeCompactor;
import io.quorate.region.storage.SharedStore;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the files of regions after garbage collection and after their removal, one region at a time, on a thread of its own. Thread-safe.
 */
final class CompactionHost implements GcLoop.Compactor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CompactionHost.class);
  private static final int CLOSE_SECONDS = 60;

  /** Interval of the search for files of removed replicas. Replicas that leave within it share a compaction. */
  private static final int UNOWNED_SECONDS = 20;

  private final RangeCompactor compactor;
  private final ScheduledExecutorService thread;

  /** Has its own thread: RocksDB rewrites blob files until it is told to stop, which must not wait for a compaction. */
  private final ScheduledExecutorService blobThread =
      Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("region-blobs"));

  private final RepeatedFailureLog blobFailures =
      new RepeatedFailureLog("check of blob files failed", LOG::warn);

  private final AtomicBoolean busy = new AtomicBoolean();

  CompactionHost(SharedStore store) {
    this.compactor = new RangeCompactor(store);
    this.thread =
        Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("region-compaction"));
  }

  void start() {
    var unused = thread.scheduleWithFixedDelay(
        this::compactUnowned, UNOWNED_SECONDS, UNOWNED_SECONDS, TimeUnit.SECONDS);
    var unusedToo =
        blobThread.scheduleWithFixedDelay(this::limitBlobGarbage, 1, 1, TimeUnit.SECONDS);
  }

  private void limitBlobGarbage() {
    try {
      compactor.limitBlobGarbage();
    } catch (IllegalStateException e) {
      blobFailures.failed(e);
    }
  }

  private void compactUnowned() {
    try {
      compactor.compactUnowned();
    } catch (IllegalStateException e) {
      LOG.warn("file compaction of removed replicas failed: cause={}", e.getMessage());
    }
  }

  @Override
  public boolean begin(RegionDescriptor region) {
    if (!busy.compareAndSet(false, true)) {
      return false;
    }
    try {
      thread.execute(() -> run(region));
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  private void run(RegionDescriptor region) {
    try {
      compactor.compact(region);
    } catch (IllegalStateException e) {
      // The data is unchanged. A later compaction can free the space.
      LOG.warn("file compaction failed: region={} cause={}", region, e.getMessage());
    } finally {
      busy.set(false);
    }
  }

  /** Cancels a running compaction. The database is not used any more when the method returns. */
  @Override
  public void close() {
    compactor.stop();
    if (!Termination.drain(thread, Duration.ofSeconds(CLOSE_SECONDS))
        || !Termination.drain(blobThread, Duration.ofSeconds(CLOSE_SECONDS))) {
      throw new IllegalStateException("file compaction did not stop in time");
    }
  }
}
