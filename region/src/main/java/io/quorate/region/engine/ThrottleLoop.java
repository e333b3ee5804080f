package io.quorate.region.engine;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.Termination;
import io.quorate.region.serve.WriteThrottle;
import io.quorate.region.storage.CompactionBacklog;
import io.quorate.region.storage.SharedStore;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets the store's {@link WriteThrottle} from the backlog of its compactions. Has its own thread. Thread-safe. */
final class ThrottleLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ThrottleLoop.class);
  private static final long PERIOD_MILLIS = 500;
  private static final int CLOSE_SECONDS = 30;

  private final SharedStore store;
  private final WriteThrottle throttle = new WriteThrottle();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("region-throttle"));
  private final RepeatedFailureLog failures =
      new RepeatedFailureLog("measuring the backlog of compactions failed", LOG::error);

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
    var unused = thread.scheduleAtFixedRate(
        this::update, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void update() {
    try {
      throttle.update(CompactionBacklog.of(store), PERIOD_MILLIS / 1e3, System.nanoTime());
    } catch (IllegalStateException e) {
      failures.failed(e);
    }
  }

  /** The database is not used any more when the method returns. */
  @Override
  public void close() {
    if (!Termination.drain(thread, Duration.ofSeconds(CLOSE_SECONDS))) {
      throw new IllegalStateException("the write throttle did not stop in time");
    }
  }
}
