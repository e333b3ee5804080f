package io.quorate.bench.namespace;

import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Termination;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Threads that each repeat a blocking request, and their latencies. Owned by one thread. */
final class Clients implements AutoCloseable {
  private final ExecutorService threads =
      Executors.newCachedThreadPool(DaemonThreads.named("client"));
  private final Recorder micros = new Recorder(3);
  private final LongAdder failed = new LongAdder();
  private volatile boolean closed;

  /** The requests that ended in an interval. */
  record Window(long succeeded, long failed, double medianMillis, double p99Millis) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%d succeeded, %d failed, p50 / p99 %.1f / %.1f ms",
          succeeded,
          failed,
          medianMillis,
          p99Millis);
    }
  }

  /** Starts threads that each send a request per interval, or as soon as the previous one has ended. */
  Clients add(int count, Duration interval, IntConsumer request) {
    for (int i = 0; i < count; i++) {
      threads.execute(() -> repeat(interval.toNanos(), request));
    }
    return this;
  }

  private void repeat(long interval, IntConsumer request) {
    long due = System.nanoTime() + ThreadLocalRandom.current().nextLong(interval + 1);
    for (int turn = 0; !closed; turn++, due += interval) {
      sleepUntil(due);
      long began = System.nanoTime();
      try {
        request.accept(turn);
        micros.recordValue((System.nanoTime() - began) / 1000);
      } catch (RuntimeException e) {
        failed.increment();
      }
    }
  }

  static void sleepUntil(long nanoTime) {
    for (long left; (left = nanoTime - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(left);
    }
  }

  /** Waits, and returns the requests since the previous call. */
  Window after(long seconds) {
    sleepUntil(System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds));
    Histogram seen = micros.getIntervalHistogram();
    return new Window(
        seen.getTotalCount(), failed.sumThenReset(), millis(seen, 50), millis(seen, 99));
  }

  private static double millis(Histogram micros, double percentile) {
    return micros.getTotalCount() == 0 ? Double.NaN : micros.getValueAtPercentile(percentile) / 1e3;
  }

  @Override
  public void close() {
    closed = true;
    if (!Termination.drain(threads, Duration.ofMinutes(2))) {
      throw new IllegalStateException("a request is still running after two minutes");
    }
  }
}
