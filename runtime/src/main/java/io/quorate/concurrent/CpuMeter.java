package io.quorate.concurrent;

import io.quorate.api.Internal;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Sums up the CPU time of work that moves between threads. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class CpuMeter {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final AtomicLong nanos = new AtomicLong();

  /** Runs the work on the calling thread, and adds its time. */
  public <T> T measure(Supplier<T> work) {
    long before = THREADS.getCurrentThreadCpuTime();
    try {
      return work.get();
    } finally {
      nanos.addAndGet(THREADS.getCurrentThreadCpuTime() - before);
    }
  }

  /** Returns the time since the last call, in nanoseconds. */
  public long take() {
    return nanos.getAndSet(0);
  }
}
