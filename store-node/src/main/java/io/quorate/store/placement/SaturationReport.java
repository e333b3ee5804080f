package io.quorate.store.placement;

import io.quorate.admission.ProcessorQuota;
import io.quorate.proto.StoreStats;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Reports how much of the time this store's work waits for its disk and for a processor. PD spreads
 * the load of a saturated store, whatever rate it achieves. Confined to the heartbeat thread.
 */
public final class SaturationReport implements Consumer<StoreStats.Builder> {
  private static final double MIN_SECONDS = 1;

  /** Use of the processors from which work begins to wait. At full use it always waits. */
  private static final double WAITS_FROM = 0.8;

  private final LongSupplier diskDelayNanos;
  private final IdleProcessors processors;
  private final ProcessorQuota quota;
  private final WaitShare disk = new WaitShare();
  private final WaitShare processor = new WaitShare();

  private final WaitShare processorUse = new WaitShare();
  private long measuredNanos = System.nanoTime();
  private long delayNanos;
  private int limit;
  private Duration cpuTime = cpuTime();
  private Map<Path, ProcessorQuota.Throttling> throttling;

  /** @param diskDelayNanos returns the total time that writes have waited for the disk */
  public SaturationReport(LongSupplier diskDelayNanos, IdleProcessors processors) {
    this(diskDelayNanos, processors, new ProcessorQuota(Path.of("/")));
  }

  SaturationReport(LongSupplier diskDelayNanos, IdleProcessors processors, ProcessorQuota quota) {
    this.quota = quota;
    this.throttling = quota.throttlingByGroup();
    this.diskDelayNanos = diskDelayNanos;
    this.processors = processors;
  }

  @Override
  public void accept(StoreStats.Builder stats) {
    long now = System.nanoTime();
    double seconds = (now - measuredNanos) / 1e9;
    if (seconds >= MIN_SECONDS) {
      measuredNanos = now;
      limit = (int) Math.ceil(1000 * quota.processors().orElse(0));
      measureDisk(seconds);
      Duration before = cpuTime;
      cpuTime = cpuTime();
      measureProcessor(seconds, processors.measure(), cpuTime.minus(before));
    }
    stats
        .setProcessorLimit(limit)
        .setDiskWait(disk.toWire())
        .setProcessorWait(processorWait())
        .setProcessorUse(processorUse());
  }

  private static Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /** Returns thousandths plus 1; 0 before the first measurement. */
  int processorUse() {
    return processorUse.toWire();
  }

  /** Returns thousandths plus 1; 0 before the first measurement. */
  int processorWait() {
    return processor.toWire();
  }

  private void measureDisk(double seconds) {
    long total = diskDelayNanos.getAsLong();
    disk.add((total - delayNanos) / 1e9, seconds);
    delayNanos = total;
  }

  /**
   * Adds an interval.
   *
   * @param idle processors of the machine
   * @param own CPU time of this process
   */
  void measureProcessor(double seconds, OptionalDouble idle, Duration own) {
    Map<Path, ProcessorQuota.Throttling> before = throttling;
    throttling = quota.throttlingByGroup();
    // The time for which Linux stops the process would not do: short bursts cause much of it,
    // although most of the quota is unused.
    double quotaUsed = 0;
    for (Map.Entry<Path, ProcessorQuota.Throttling> group : throttling.entrySet()) {
      ProcessorQuota.Throttling earlier = before.getOrDefault(group.getKey(), group.getValue());
      quotaUsed = Math.max(quotaUsed, group.getValue().secondsSince(earlier) / seconds);
    }
    processors.setQuotaUsed(quotaUsed);
    if (idle.isPresent()) {
      double used =
          Math.max(quotaUsed, 1 - idle.getAsDouble() / Runtime.getRuntime().availableProcessors());
      processor.add(seconds * (used - WAITS_FROM) / (1 - WAITS_FROM), seconds);
      double ownUse = shareOfAvailable((double) own.toNanos() / 1e9 / seconds, idle.getAsDouble());
      processorUse.add(seconds * Math.max(quotaUsed, ownUse), seconds);
    }
  }

  /**
   * Returns which share this process uses of the processors that it could have. The work of other
   * processes lowers what is available, but is no use: a split does not make it more expensive.
   */
  private double shareOfAvailable(double own, double idle) {
    double available = Math.min(own + idle, quota.processors().orElse(Double.POSITIVE_INFINITY));
    return available > 0 ? own / available : 1;
  }
}
