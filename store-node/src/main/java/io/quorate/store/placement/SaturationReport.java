package io.quorate.store.placement;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.admission.ProcessorQuota;
import io.quorate.proto.StoreStats;
import java.nio.file.Path;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Reports how much of the time this store's work waits for its disk and for a processor. PD spreads
 * the load of a saturated store, whatever rate it achieves. Confined to the heartbeat thread.
 */
public final class SaturationReport implements Consumer<StoreStats.Builder> {
  private static final String APPEND_DELAY = "quorate.raft.append.delay";
  private static final double MIN_SECONDS = 1;

  /** Use of the processors from which work begins to wait. At full use it always waits. */
  private static final double WAITS_FROM = 0.8;

  private final MeterRegistry metrics;
  private final IdleProcessors processors;
  private final ProcessorQuota quota = new ProcessorQuota(Path.of("/"));
  private final WaitShare disk = new WaitShare();
  private final WaitShare processor = new WaitShare();

  private long measuredNanos = System.nanoTime();
  private double delaySeconds;
  private OptionalLong throttledNanos = quota.throttledNanos();

  public SaturationReport(MeterRegistry metrics, IdleProcessors processors) {
    this.metrics = metrics;
    this.processors = processors;
  }

  @Override
  public void accept(StoreStats.Builder stats) {
    long now = System.nanoTime();
    double seconds = (now - measuredNanos) / 1e9;
    if (seconds >= MIN_SECONDS) {
      measuredNanos = now;
      measureDisk(seconds);
      measureProcessor(seconds);
    }
    stats.setDiskWait(disk.toWire()).setProcessorWait(processor.toWire());
  }

  private void measureDisk(double seconds) {
    FunctionCounter delay = metrics.find(APPEND_DELAY).functionCounter();
    if (delay != null) {
      double total = delay.count();
      disk.add(total - delaySeconds, seconds);
      delaySeconds = total;
    }
  }

  private void measureProcessor(double seconds) {
    OptionalLong before = throttledNanos;
    throttledNanos = quota.throttledNanos();
    double throttled = before.isPresent() && throttledNanos.isPresent()
        ? (throttledNanos.getAsLong() - before.getAsLong()) / 1e9
        : 0;
    OptionalDouble idle = processors.measure();
    if (idle.isPresent()) {
      double used = 1 - idle.getAsDouble() / Runtime.getRuntime().availableProcessors();
      processor.add(Math.max(throttled, seconds * (used - WAITS_FROM) / (1 - WAITS_FROM)), seconds);
    }
  }
}
