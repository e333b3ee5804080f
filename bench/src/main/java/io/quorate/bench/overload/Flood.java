package io.quorate.bench.overload;

import io.quorate.client.QuorateClient;
import io.quorate.concurrent.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Sends one kind of request from the calling thread. Not thread-safe. */
final class Flood {
  /** Requests in flight while the capacity is measured. */
  private static final int CLOSED_LOOP = 256;

  /** Limits the memory of the benchmark. Requests above it count as not offered. */
  private static final int MAX_OUTSTANDING = 100_000;

  private static final long DRAIN_SECONDS = 60;

  /**
   * Requests per second in the second half of a run, when the queues are full.
   *
   * @param cores processor time of this process per second, which servers on the same machine lack
   */
  record Rates(double offered, double succeeded, double cores) {}

  private final QuorateClient client;
  private final RequestKind kind;
  private final Semaphore free = new Semaphore(MAX_OUTSTANDING);
  private final LongAdder succeeded = new LongAdder();
  private long sent;

  Flood(QuorateClient client, RequestKind kind) {
    this.client = client;
    this.kind = kind;
  }

  /** Sends a number of requests without overloading the cluster, and waits for them. */
  static void inGroups(int count, IntFunction<CompletableFuture<?>> request) {
    for (int first = 0; first < count; first += CLOSED_LOOP) {
      CompletableFuture.allOf(IntStream.range(first, Math.min(count, first + CLOSED_LOOP))
              .mapToObj(request)
              .toArray(CompletableFuture<?>[]::new))
          .join();
    }
  }

  /** Sends a request whenever one has ended. */
  Rates closedLoop(Duration time) {
    return run(time, Double.POSITIVE_INFINITY, CLOSED_LOOP);
  }

  /** Sends requests at a fixed rate, however many are waiting. */
  Rates openLoop(Duration time, double perSecond) {
    return run(time, perSecond, MAX_OUTSTANDING);
  }

  private Rates run(Duration time, double perSecond, int outstanding) {
    sendFor(time.dividedBy(2), perSecond, outstanding);
    long began = System.nanoTime();
    long processorBefore = processorNanos();
    long sentBefore = sent;
    long succeededBefore = succeeded.sum();
    sendFor(time.dividedBy(2), perSecond, outstanding);
    double seconds = (System.nanoTime() - began) / 1e9;
    return new Rates(
        (sent - sentBefore) / seconds,
        (succeeded.sum() - succeededBefore) / seconds,
        (processorNanos() - processorBefore) / 1e9 / seconds);
  }

  private static long processorNanos() {
    return ProcessHandle.current()
        .info()
        .totalCpuDuration()
        .orElse(Duration.ZERO)
        .toNanos();
  }

  private void sendFor(Duration time, double perSecond, int outstanding) {
    long began = System.nanoTime();
    long first = sent;
    for (long passed = 0; passed < time.toNanos(); passed = System.nanoTime() - began) {
      if (sent - first < perSecond * (passed + 1) / 1e9
          && MAX_OUTSTANDING - free.availablePermits() < outstanding) {
        free.acquireUninterruptibly();
        Futures.onComplete(kind.send(client, sent++), (result, failure) -> {
          succeeded.add(failure == null ? 1 : 0);
          free.release();
        });
      } else {
        LockSupport.parkNanos(500_000);
      }
    }
  }

  /** Waits until all requests have ended. */
  void drain() throws InterruptedException {
    if (!free.tryAcquire(MAX_OUTSTANDING, DRAIN_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException(
          kind.label() + ": requests are still running after " + DRAIN_SECONDS + " s");
    }
    free.release(MAX_OUTSTANDING);
  }
}
