package io.quorate.store.placement;

import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.Termination;
import io.quorate.model.StoreId;
import io.quorate.raft.storage.DiskUse;
import io.quorate.region.engine.StoreEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the disk I/O that goes with heartbeats: measures the database, and begins with new formats when the cluster allows them.
 * The heartbeats must continue while the disk hangs, since they report the stall.
 * <p>Owner: {@link HeartbeatLoop}. Has its own thread. Thread-safe.
 */
final class DiskUseLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskUseLoop.class);
  private static final int CLOSE_SECONDS = 10;

  private final StoreEngine engine;
  private final ScheduledExecutorService thread;
  private final RepeatedFailureLog failures =
      new RepeatedFailureLog("measuring the database or changing its format failed", LOG::error);

  private volatile DiskUse use = new DiskUse(0, 0);
  private volatile long featureLevel;

  DiskUseLoop(StoreId store, StoreEngine engine) {
    this.engine = engine;
    this.thread =
        Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("store-" + store + "-disk"));
  }

  /** Measures once on the calling thread, and then once per period. */
  void start(Duration period) {
    run();
    var unused = thread.scheduleWithFixedDelay(
        this::run, period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
  }

  void setFeatureLevel(long level) {
    featureLevel = level;
  }

  /** Returns the last measurement. */
  DiskUse use() {
    return use;
  }

  private void run() {
    try {
      use = engine.database().diskUse();
      engine.useFormatsOf(featureLevel);
    } catch (IOException | RuntimeException e) {
      // Catch all exceptions: one failed round must not stop the loop.
      failures.failed(e);
    }
  }

  @Override
  public void close() {
    // An interrupt would close the files that a change of the format is opening.
    if (!Termination.drain(thread, Duration.ofSeconds(CLOSE_SECONDS))) {
      LOG.warn("measurement of the database is still running: elapsed_s={}", CLOSE_SECONDS);
    }
  }
}
