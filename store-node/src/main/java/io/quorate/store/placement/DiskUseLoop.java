package io.quorate.store.placement;

import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.StoreId;
import io.quorate.raft.storage.DiskUse;
import io.quorate.region.engine.StoreEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongConsumer;

/**
 * Does the disk I/O that goes with heartbeats: measures the database, and records the cluster's
 * feature level. The heartbeats must continue while the disk hangs, since they report the stall.
 *
 * <p>Owner: {@link HeartbeatLoop}. Has its own thread. Thread-safe.
 */
final class DiskUseLoop implements AutoCloseable {
  private static final int CLOSE_SECONDS = 10;

  private final StoreEngine engine;
  private final LongConsumer recordLevel;
  private final TaskScheduler thread;
  private final TaskScheduler.Task measurement;

  private volatile DiskUse use = new DiskUse(0, 0);
  private volatile long featureLevel;

  DiskUseLoop(StoreId store, StoreEngine engine, LongConsumer recordLevel) {
    this.recordLevel = recordLevel;
    this.engine = engine;
    this.thread = new TaskScheduler("store-" + store + "-disk");
    this.measurement =
        thread.task("measurement of the database or record of the feature level", this::run);
  }

  /** Measures once on the calling thread, and then once per period. */
  void start(Duration period) {
    measurement.runOnCallingThread();
    measurement.every(period);
  }

  void setFeatureLevel(long level) {
    if (level != featureLevel) {
      featureLevel = level;
      measurement.wake();
    }
  }

  /** Returns the last measurement. */
  DiskUse use() {
    return use;
  }

  private void run() throws IOException {
    use = engine.database().diskUse();
    recordLevel.accept(featureLevel);
  }

  @Override
  public void close() {
    // An interrupt would close the files that the record of the level is writing.
    thread.stop(Duration.ofSeconds(CLOSE_SECONDS));
  }
}
