package io.quorate.bench.ycsb;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts operations from one thread at a fixed rate, without waiting for responses. The latency of an operation counts from its
 * planned start, so a stall shows in all operations that it has delayed. Used once.
 */
final class OpenLoop {
  private static final Logger LOG = LoggerFactory.getLogger(OpenLoop.class);
  private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** An operation that has started, with YCSB's name for its kind. */
  record Operation(String kind, CompletableFuture<?> response) {}

  private record Tally(Recorder micros, AtomicLong succeeded, AtomicLong failed) {}

  private final long rate;
  private final int maxInFlight;
  private final Map<String, Tally> tallies = new ConcurrentSkipListMap<>();
  private final Timeline timeline;
  private long start;
  private long sampled;

  /**
   * @param rate operations per second; 0 starts each as soon as fewer than the maximum are in progress
   * @param maxInFlight maximum number of operations in progress
   */
  OpenLoop(long rate, int maxInFlight, Timeline timeline) {
    this.timeline = timeline;
    this.rate = rate;
    this.maxInFlight = maxInFlight;
  }

  /**
   * Runs until one of the limits is reached, and waits for the last responses.
   *
   * @param count maximum number of operations; 0 for no limit
   * @param seconds maximum duration; 0 for no limit
   * @return the measurements in YCSB's text format
   */
  String run(Supplier<Operation> operations, long count, long seconds) throws InterruptedException {
    Semaphore free = new Semaphore(maxInFlight);
    start = System.nanoTime();
    sampled = start;
    long started = 0;
    while ((count == 0 || started < count)
        && (seconds == 0 || System.nanoTime() - start < TimeUnit.SECONDS.toNanos(seconds))) {
      acquire(free, 1);
      long planned = rate == 0 ? System.nanoTime() : start + (long) (started * 1e9 / rate);
      for (long early = planned - System.nanoTime();
          early > 0;
          early = planned - System.nanoTime()) {
        LockSupport.parkNanos(early);
      }
      Operation operation = operations.get();
      started++;
      var unused = operation.response().whenComplete((response, failure) -> {
        record(operation.kind(), System.nanoTime() - planned, failure);
        free.release();
      });
    }
    acquire(free, maxInFlight);
    sample();
    return export();
  }

  /** Waits for responses. Also takes the samples that are due, so that a stall shows in the timeline. */
  private void acquire(Semaphore free, int permits) throws InterruptedException {
    do {
      if (System.nanoTime() - sampled >= SAMPLE_NANOS) {
        sample();
      }
    } while (!free.tryAcquire(
        permits, sampled + SAMPLE_NANOS - System.nanoTime(), TimeUnit.NANOSECONDS));
  }

  private void sample() {
    long now = System.nanoTime();
    tallies.forEach((kind, tally) -> timeline.add(
        kind, (sampled - start) / 1e9, (now - start) / 1e9, tally.micros().getIntervalHistogram()));
    sampled = now;
  }

  private void record(String kind, long nanos, @Nullable Throwable failure) {
    Tally tally = tallies.computeIfAbsent(
        kind, first -> new Tally(new Recorder(3), new AtomicLong(), new AtomicLong()));
    tally.micros().recordValue(nanos / 1000);
    if (failure == null) {
      tally.succeeded().incrementAndGet();
    } else if (tally.failed().getAndIncrement() == 0) {
      LOG.warn("request failed, further failures are only counted: cause={}", failure.toString());
    }
  }

  private String export() {
    StringBuilder text = new StringBuilder(timeline.export(/* withParts= */ false));
    tallies.forEach((kind, tally) -> {
      text.append(YcsbText.line(kind, "Return=OK", tally.succeeded()));
      if (tally.failed().get() > 0) {
        text.append(YcsbText.line(kind, "Return=ERROR", tally.failed()));
      }
    });
    return text.toString();
  }
}
