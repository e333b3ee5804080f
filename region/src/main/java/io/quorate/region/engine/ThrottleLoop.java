package io.quorate.region.engine;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.region.serve.WriteThrottle;
import io.quorate.region.storage.CompactionBacklog;
import io.quorate.region.storage.SharedStore;
import java.time.Duration;

/**
 * Measures what holds the store's writes back: the backlog of its compactions, for its
 * {@link WriteThrottle}, and the memory of its leases and locks. Has its own thread. Thread-safe.
 */
final class ThrottleLoop implements AutoCloseable {
  private static final long PERIOD_MILLIS = 500;

  private final SharedStore store;
  private final WriteThrottle throttle = new WriteThrottle();
  private final TaskScheduler thread = new TaskScheduler("region-throttle");

  ThrottleLoop(SharedStore store, MeterRegistry metrics) {
    this.store = store;
    Gauge.builder("quorate.store.write.limit", throttle, WriteThrottle::rate)
        .description(
            "Bytes per second to which writes are limited while compactions are behind; 0 without a limit")
        .register(metrics);
  }

  WriteThrottle throttle() {
    return throttle;
  }

  void start() {
    thread
        .task("measurement of the compaction backlog and of memory", this::update)
        .every(Duration.ofMillis(PERIOD_MILLIS));
  }

  private void update() {
    store.memory().update(System.nanoTime());
    throttle.update(CompactionBacklog.of(store), PERIOD_MILLIS / 1e3, System.nanoTime());
  }

  /** The database is not used any more when the method returns. */
  @Override
  public void close() {
    thread.close();
  }
}
