package io.quorate.bench.ycsb;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts operations from one thread at a fixed rate, without waiting for responses. The latency of an operation counts from its
 * planned start, so a stall shows in all operations that it has delayed. Used once.
 */
final class OpenLoop {
  private static final Logger LOG = LoggerFactory.getLogger(OpenLoop.class);

  /** An operation that has started, with YCSB's name for its kind. */
  record Operation(String kind, CompletableFuture<?> response) {}

  private record Tally(Histogram micros, AtomicLong failed) {}

  private final long rate;
  private final int maxInFlight;
  private final Map<String, Tally> tallies = new ConcurrentSkipListMap<>();

  /**
   * @param rate operations per second; 0 starts each as soon as fewer than the maximum are in progress
   * @param maxInFlight maximum number of operations in progress
   */
  OpenLoop(long rate, int maxInFlight) {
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
    long start = System.nanoTime();
    long started = 0;
    while ((count == 0 || started < count)
        && (seconds == 0 || System.nanoTime() - start < TimeUnit.SECONDS.toNanos(seconds))) {
      free.acquire();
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
    free.acquire(maxInFlight);
    return export(started, (System.nanoTime() - start) / 1e9);
  }

  private void record(String kind, long nanos, @Nullable Throwable failure) {
    Tally tally = tallies.computeIfAbsent(
        kind, first -> new Tally(new ConcurrentHistogram(3), new AtomicLong()));
    tally.micros().recordValue(nanos / 1000);
    if (failure != null && tally.failed().getAndIncrement() == 0) {
      LOG.warn("request failed, further failures are only counted: cause={}", failure.toString());
    }
  }

  private String export(long operations, double seconds) {
    StringBuilder text = new StringBuilder();
    line(text, "OVERALL", "RunTime(ms)", Math.round(seconds * 1000));
    line(text, "OVERALL", "Throughput(ops/sec)", operations / seconds);
    tallies.forEach((kind, tally) -> {
      Histogram micros = tally.micros();
      line(text, kind, "Operations", micros.getTotalCount());
      line(text, kind, "AverageLatency(us)", micros.getMean());
      line(text, kind, "MaxLatency(us)", micros.getMaxValue());
      line(text, kind, "50thPercentileLatency(us)", micros.getValueAtPercentile(50));
      line(text, kind, "99thPercentileLatency(us)", micros.getValueAtPercentile(99));
      line(text, kind, "99.9PercentileLatency(us)", micros.getValueAtPercentile(99.9));
      line(text, kind, "Return=OK", micros.getTotalCount() - tally.failed().get());
      if (tally.failed().get() > 0) {
        line(text, kind, "Return=ERROR", tally.failed().get());
      }
    });
    return text.toString();
  }

  private static void line(StringBuilder text, String kind, String name, Number value) {
    text.append('[')
        .append(kind)
        .append("], ")
        .append(name)
        .append(", ")
        .append(value)
        .append('\n');
  }
}
