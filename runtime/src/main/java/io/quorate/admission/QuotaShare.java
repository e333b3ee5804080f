package io.quorate.admission;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.TokenBucket;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the background threads of a whole process to a quarter of its processor quota. Without a
 * quota it has no effect. Thread-safe.
 */
/*
 * Pauses that follow the clock do not help under a quota: a thread that works half of the time can use all of it, and then
 * Linux stops the threads for requests and heartbeats too. The stores of one process share the quota, and so this limit.
 */
final class QuotaShare {

  static final QuotaShare OF_PROCESS = new QuotaShare(
      new ProcessorQuota(Path.of("/"))::processors,
      () -> ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());

  private static final double SHARE = 0.25;

  /** No pause is longer, so that a thread can be stopped. */
  static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The quota of a running process can change. */
  private static final long READ_EVERY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Supplier<OptionalDouble> quota;
  private final LongSupplier threadNanos;

  /** Processor time of the thread at its last step. */
  @SuppressWarnings("ThreadLocalUsage") // A process has one instance.
  private final ThreadLocal<Long> charged = ThreadLocal.withInitial(() -> 0L);

  /** Nanoseconds of processor time. */
  private final TokenBucket time = new TokenBucket(1e9, 0);

  @GuardedBy("this")
  private OptionalDouble processors = OptionalDouble.empty();

  @GuardedBy("this")
  private boolean read;

  @GuardedBy("this")
  private long readAt;

  /** @param threadNanos processor time of the calling thread; negative if it is unknown */
  QuotaShare(Supplier<OptionalDouble> quota, LongSupplier threadNanos) {
    this.quota = quota;
    this.threadNanos = threadNanos;
  }

  /** Returns the quota as a number of processors; empty without one. */
  synchronized OptionalDouble processors(long now) {
    if (!read || now - readAt >= READ_EVERY_NANOS) {
      read = true;
      readAt = now;
      processors = quota.get();
      processors.ifPresent(count -> time.setRate(SHARE * count * 1e9, 0, now));
    }
    return processors;
  }

  /** Charges a step of the calling thread, and returns the nanoseconds to pause after it. */
  long pauseAfter(long stepNanos, long now) {
    if (processors(now).isEmpty()) {
      return 0;
    }
    // The duration of the step includes the time for which the process was stopped.
    long total = threadNanos.getAsLong();
    long used = total < 0 ? stepNanos : Math.min(stepNanos, total - charged.get());
    charged.set(total);
    // A debt that no pause would pay must not grow.
    return Math.min(
        MAX_PAUSE_NANOS, time.reserve(time.delay(now) < MAX_PAUSE_NANOS ? used : 0, now));
  }
}
