package io.quorate.store.placement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.admission.ProcessorQuota;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Measures how many processors of the machine, or of the container, were idle lately. Thread-safe.
 */
public final class IdleProcessors {
  /** The system's load is a mean since the last look: shorter times say little. */
  private static final long MEASURE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Share of the processor time in use from which requests wait noticeably for a processor. */
  private static final double BUSY_LOAD = 2.0 / 3;

  private static final Path ROOT = Path.of("/");

  private final OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();

  @GuardedBy("this")
  private OptionalDouble idle = OptionalDouble.empty();

  @GuardedBy("this")
  private long measuredNanos = System.nanoTime();

  @GuardedBy("this")
  private Optional<ProcessorTimes> times = ProcessorTimes.read(ROOT);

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
    if (now - measuredNanos >= MEASURE_NANOS) {
      measuredNanos = now;
      Optional<ProcessorTimes> before = times;
      times = ProcessorTimes.read(ROOT);
      OptionalDouble ofMachine = before.isPresent() && times.isPresent()
          ? times.get().idleSince(before.get())
          : OptionalDouble.empty();
      // In a container the JVM reports only the container's own use, and misses busy neighbours.
      boolean usesJvm =
          ofMachine.isEmpty() || new ProcessorQuota(ROOT).processors().isPresent();
      int available = system.getAvailableProcessors();
      idle = Stream.of(ofMachine, usesJvm ? reportedByJvm() : OptionalDouble.empty())
          .flatMapToDouble(OptionalDouble::stream)
          .map(count -> Math.min(count, available))
          .min();
      busy = 1 - idle.orElse(available) / available >= BUSY_LOAD;
    }
    return idle;
  }

  private OptionalDouble reportedByJvm() {
    double used =
        system instanceof com.sun.management.OperatingSystemMXBean load ? load.getCpuLoad() : -1;
    return used >= 0
        ? OptionalDouble.of((1 - used) * system.getAvailableProcessors())
        : OptionalDouble.empty();
  }
}
