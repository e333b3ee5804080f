package io.quorate.store.placement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;

/**
 * Measures how many processors of the machine, or of the container, were idle lately. Thread-safe.
 */
public final class IdleProcessors {
  /** The system's load is a mean since the last look: shorter times say little. */
  private static final long MEASURE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Share of the processor time in use from which requests wait noticeably for a processor. */
  private static final double BUSY_LOAD = 2.0 / 3;

  private final OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();

  @GuardedBy("this")
  private OptionalDouble idle = OptionalDouble.empty();

  @GuardedBy("this")
  private long measuredNanos = System.nanoTime();

  private volatile boolean busy;
  private volatile boolean throttled;

  /** Returns whether the last measurement found a shortage of processor time. Never blocks. */
  public boolean isBusy() {
    return busy || throttled;
  }

  /**
   * Sets the share of the recent periods in which the quota was used up. The JVM's own measurement
   * knows only the control group in which the process started.
   */
  void setQuotaUsed(double share) {
    throttled = share >= BUSY_LOAD;
  }

  /** Idle processors; empty until the first measurement, and where the system does not say. */
  synchronized OptionalDouble measure() {
    long now = System.nanoTime();
    if (now - measuredNanos >= MEASURE_NANOS
        && system instanceof com.sun.management.OperatingSystemMXBean load) {
      measuredNanos = now;
      double used = load.getCpuLoad();
      busy = used >= BUSY_LOAD;
      idle = used < 0
          ? OptionalDouble.empty()
          : OptionalDouble.of((1 - used) * system.getAvailableProcessors());
    }
    return idle;
  }
}
