package io.quorate.region.engine;

import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.Termination;
import io.quorate.failure.ClosedException;
import io.quorate.failure.CorruptDataException;
import io.quorate.failure.DiskFailedException;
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
import java.util.function.Consumer;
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
    guarded(compactor::limitBlobGarbage, blobFailures::failed);
  }

  private void compactUnowned() {
    guarded(
        compactor::compactUnowned,
        e -> LOG.warn("file compaction of removed replicas failed: cause={}", e.getMessage()));
  }

  /** The data is unchanged after a failure, and a later compaction can free the space. */
  private static void guarded(Runnable work, Consumer<RuntimeException> onStorageFailure) {
    try {
      work.run();
    } catch (ClosedException | CorruptDataException | DiskFailedException e) {
      onStorageFailure.accept(e);
    } catch (RuntimeException e) {
      // A scheduled executor would swallow the exception and cancel the task.
      LOG.error("file compaction violated an invariant", e);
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
      guarded(
          () -> compactor.compact(region),
          e -> LOG.warn("file compaction failed: region={} cause={}", region, e.getMessage()));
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
