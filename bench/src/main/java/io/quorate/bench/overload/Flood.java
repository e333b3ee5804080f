package io.quorate.bench.overload;

import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/** Sends one kind of request from the calling thread. Not thread-safe. */
final class Flood {
  /** Requests in flight while the capacity is measured. */
  private static final int CLOSED_LOOP = 256;

  /** Limits the memory of the benchmark. Requests above it count as not offered. */
  private static final int MAX_OUTSTANDING = 100_000;

  private static final long DRAIN_SECONDS = 60;

  /** Requests per second in the second half of a run, when the queues are full. */
  record Rates(double offered, double succeeded) {}

  private final QuorateClient client;
  private final RequestKind kind;
  private final Semaphore free = new Semaphore(MAX_OUTSTANDING);
  private final LongAdder succeeded = new LongAdder();
  private long sent;

  Flood(QuorateClient client, RequestKind kind) {
    this.client = client;
    this.kind = kind;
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
    long sentBefore = sent;
    long succeededBefore = succeeded.sum();
    sendFor(time.dividedBy(2), perSecond, outstanding);
    double seconds = (System.nanoTime() - began) / 1e9;
    return new Rates((sent - sentBefore) / seconds, (succeeded.sum() - succeededBefore) / seconds);
  }

  private void sendFor(Duration time, double perSecond, int outstanding) {
    long began = System.nanoTime();
    long first = sent;
    for (long passed = 0; passed < time.toNanos(); passed = System.nanoTime() - began) {
      if (sent - first < perSecond * (passed + 1) / 1e9
          && MAX_OUTSTANDING - free.availablePermits() < outstanding) {
        free.acquireUninterruptibly();
        var unused = kind.send(client, sent++).whenComplete((result, failure) -> {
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
