package io.quorate.region.engine;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.admission.BackgroundBudget;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.failure.ClosedException;
import io.quorate.failure.CorruptDataException;
import io.quorate.failure.DiskFailedException;
import io.quorate.model.RegionDescriptor;
import io.quorate.raft.storage.CompactionPacerLoop;
import io.quorate.raft.storage.MemtableFlush;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.history.GcLoop;
import io.quorate.region.serve.SpaceGate;
import io.quorate.region.storage.RangeCompactor;
import io.quorate.region.storage.SharedStore;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the files of regions after garbage collection and after their removal, one region at a
 * time, on a thread of its own. Keeps all compactions within the budget for background work.
 * Thread-safe.
 */
final class CompactionHost implements GcLoop.Compactor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CompactionHost.class);

  /**
   * Interval of the search for files of removed replicas. Replicas that leave within it share a
   * compaction.
   */
  private static final Duration UNOWNED_PERIOD = Duration.ofSeconds(20);

  /** Interval in which a full store drops the values that unfinished deletions have copied. */
  private static final Duration DELETIONS_PERIOD = Duration.ofSeconds(5);

  private final RangeCompactor compactor;
  private final RaftDatabase database;
  private final SpaceGate space;
  private final TaskScheduler thread;
  private final CompactionPacerLoop pacer;

  /**
   * Has its own thread: RocksDB rewrites blob files until it is told to stop, which must not wait
   * for a compaction.
   */
  private final TaskScheduler blobThread = new TaskScheduler("region-blobs");

  private final AtomicBoolean busy = new AtomicBoolean();

  /** The defragmentation that has not started yet. All requests until its start share it. */
  @GuardedBy("this")
  private @Nullable CompletableFuture<Void> waiting;

  CompactionHost(
      SharedStore store, RaftDatabase database, SpaceGate space, BackgroundBudget budget) {
    this.pacer = new CompactionPacerLoop(database, budget);
    this.database = database;
    this.space = space;
    this.compactor = new RangeCompactor(
        store,
        space::shortage,
        () ->
            database.isDiskSaturated() ? OptionalLong.of(space.available()) : OptionalLong.empty());
    this.thread = new TaskScheduler("region-compaction");
  }

  void start() {
    pacer.start();
    TaskScheduler.Task reveal =
        thread.task("file compaction of removed long values", compactor::revealBlobGarbage);
    thread
        .task("file compaction of removed replicas", compactor::compactUnowned)
        .every(UNOWNED_PERIOD);
    thread
        .task("file compaction of deleted ranges", compactor::compactDeletedHeads)
        .every(DELETIONS_PERIOD);
    blobThread.task("flush on a full disk", this::flushIfNeeded).every(Duration.ofSeconds(1));
    blobThread
        .task(
            "check of blob files",
            () -> compactor.limitBlobGarbage(space.available(), System.nanoTime(), reveal::wake))
        .every(Duration.ofSeconds(1));
  }

  @Override
  public boolean begin(RegionDescriptor region) {
    return busy.compareAndSet(false, true) && thread.offer(() -> run(region));
  }

  @Override
  public boolean isShortOfSpace() {
    return space.shortage().isPresent();
  }

  /** Rewrites all files once. The future completes when their space is free. */
  synchronized CompletableFuture<Void> defragment() {
    CompletableFuture<Void> done = waiting == null ? new CompletableFuture<>() : waiting;
    if (waiting == null) {
      if (!thread.offer(() -> defragment(done))) {
        return CompletableFuture.failedFuture(new CancellationException("the store is stopping"));
      }
      waiting = done;
    }
    return done.copy();
  }

  private void defragment(CompletableFuture<Void> done) {
    synchronized (this) {
      waiting = null;
    }
    try {
      LOG.info("defragmentation started");
      compactor.compactAll();
      LOG.info("defragmentation finished");
      done.complete(null);
    } catch (RuntimeException e) {
      // Catch all exceptions: the caller waits for the outcome.
      LOG.warn("defragmentation failed: cause={}", e.getMessage());
      done.completeExceptionally(e);
    }
  }

  private void flushIfNeeded() {
    if (compactor.needsFlush()) {
      MemtableFlush.begin(database);
    }
  }

  private void run(RegionDescriptor region) {
    try {
      compactor.compact(region);
    } catch (ClosedException | CorruptDataException | DiskFailedException e) {
      // The data is unchanged, and a later compaction can free the space.
      LOG.warn("file compaction failed: region={} cause={}", region, e.getMessage());
    } finally {
      busy.set(false);
    }
  }

  /** Cancels a running compaction. The database is not used any more when the method returns. */
  @Override
  public void close() {
    pacer.close();
    compactor.stop();
    thread.close();
    blobThread.close();
  }
}
