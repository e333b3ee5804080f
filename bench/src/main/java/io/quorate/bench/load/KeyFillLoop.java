package io.quorate.bench.load;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Puts every key once, with a limited number of concurrent puts. Owned by one command. Its thread sends the puts, and
 * the client's threads handle the responses.
 *
 * @param series records the responses
 * @param inFlight maximum number of concurrent puts
 */
record KeyFillLoop(KeyRequests requests, Series series, int inFlight) {
  private static final int FAILURES_SHOWN = 5;

  /** Puts the given number of keys. Returns the number of failures. */
  long run(int keys) throws InterruptedException {
    Semaphore free = new Semaphore(inFlight);
    AtomicLong failures = new AtomicLong();
    long nextTick = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
    for (int number = 0; number < keys; number++) {
      while (!free.tryAcquire(Math.max(1, nextTick - System.nanoTime()), TimeUnit.NANOSECONDS)) {
        nextTick = tick(nextTick);
      }
      nextTick = tick(nextTick);
      long startedAt = System.nanoTime();
      var unused = requests.create(number).whenComplete((done, failure) -> {
        if (failure == null) {
          series.done(System.nanoTime() - startedAt);
        } else {
          series.failed();
          if (failures.getAndIncrement() < FAILURES_SHOWN) {
            System.err.println("a put failed: " + failure);
          }
        }
        free.release();
      });
    }
    while (!free.tryAcquire(inFlight, 1, TimeUnit.SECONDS)) {
      nextTick = tick(nextTick);
    }
    series.tick();
    return failures.get();
  }

  private long tick(long due) {
    long next = due;
    while (System.nanoTime() - next >= 0) {
      series.tick();
      next += TimeUnit.SECONDS.toNanos(1);
    }
    return next;
  }
}
