package io.quorate.bench.generator;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a limited number of requests in progress, and records their latencies and failures. Either
 * one thread sends them on a {@link Schedule}, or closed-loop clients each send the next after a
 * response. Thread-safe.
 */
public final class LoadGenerator {
  private static final Logger LOG = LoggerFactory.getLogger(LoadGenerator.class);
  private static final long RESPONSE_TIMEOUT_SECONDS = 120;

  /**
   * Delay of a client after a failure, so that it does not flood a server that refuses requests.
   */
  private static final Executor AFTER_FAILURE =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS);

  /** How a closed-loop client waits for responses. */
  public enum Mode {
    THREADS,
    /** Continues on the thread of the response, as the clients of the compared systems do. */
    ASYNC
  }

  /**
   * Sends one request of a closed-loop client. Clients call it concurrently. An exception counts as
   * a failed request.
   */
  @FunctionalInterface
  public interface Request {
    CompletableFuture<?> send(SplittableRandom random);
  }

  /** Sends one request of a schedule. One thread calls it. An exception ends the load. */
  @FunctionalInterface
  public interface ScheduledRequest {
    /** Sends the request that was due at this {@link System#nanoTime}. */
    CompletableFuture<?> send(long number, long due);
  }

  private final int maxInFlight;

  /** Each scheduled request and each closed-loop client holds one permit. */
  private final Semaphore free;

  private final Recorder recorder = new Recorder(3);
  private final AtomicLong successes = new AtomicLong();
  private final AtomicLong errors = new AtomicLong();
  private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();
  private volatile @Nullable Exception senderFailure;
  private volatile boolean stopped;

  public LoadGenerator(int maxInFlight) {
    if (maxInFlight < 1) {
      throw new IllegalArgumentException(
          "the number of concurrent requests must be positive: " + maxInFlight);
    }
    this.maxInFlight = maxInFlight;
    this.free = new Semaphore(maxInFlight);
  }

  /**
   * Sends requests on the calling thread until the schedule ends. Does not wait for the last
   * responses.
   */
  public void send(Schedule schedule, ScheduledRequest request) throws InterruptedException {
    long began = System.nanoTime();
    boolean sent = true;
    for (long number = 0; sent; number++) {
      acquire(1);
      sent = false;
      try {
        long due = stopped ? Schedule.END : schedule.due(number, System.nanoTime() - began);
        if (due != Schedule.END) {
          sendAt(began + due, number, request);
          sent = true;
        }
      } finally {
        if (!sent) {
          free.release();
        }
      }
    }
  }

  private void sendAt(long due, long number, ScheduledRequest request) {
    // Thread.sleep rounds to milliseconds.
    for (long early; (early = due - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(early);
    }
    long start = System.nanoTime();
    Futures.onComplete(request.send(number, due), (response, failure) -> {
      record(start, failure);
      free.release();
    });
  }

  /**
   * Sends numbered requests on the calling thread, and waits for all responses. Failures are only
   * counted.
   */
  @CanIgnoreReturnValue
  public LoadGenerator sendAll(long count, LongFunction<CompletableFuture<?>> request)
      throws InterruptedException {
    send(Schedule.UNPACED.limit(count), (number, due) -> request.apply(number));
    drain();
    return this;
  }

  /**
   * Like {@link #sendAll}, for the data that a benchmark needs: the first failure ends it and is
   * thrown.
   */
  public void prepare(long count, LongFunction<CompletableFuture<?>> request)
      throws InterruptedException {
    Schedule untilFailure = (number, now) -> errors() == 0 ? now : Schedule.END;
    send(untilFailure.limit(count), (number, due) -> request.apply(number));
    drain();
    requireNoFailure();
  }

  /** Throws the first failure of a request, if there was one. */
  public void requireNoFailure() {
    Throwable failure = firstFailure.get();
    if (failure != null) {
      throw Futures.wrapped(failure);
    }
  }

  /**
   * Sends numbered requests on a new thread, until {@link #stop}. An exception counts as a failed
   * request.
   */
  public LoadGenerator start(Schedule schedule, LongFunction<CompletableFuture<?>> request) {
    Runnable sender = () -> {
      try {
        send(schedule, (number, due) -> attempt(() -> request.apply(number)));
      } catch (InterruptedException | RuntimeException e) {
        senderFailure = e;
        errors.incrementAndGet();
      }
    };
    DaemonThreads.unstarted(sender, "load").start();
    return this;
  }

  /**
   * Starts a closed-loop client for each request that may be in progress. They run until
   * {@link #stop}.
   */
  @CanIgnoreReturnValue
  public LoadGenerator startClients(Request request) {
    // With a fixed seed, each run would repeat the keys that the previous one has cached.
    return startClients(request, Mode.ASYNC, new SplittableRandom());
  }

  /** Same, with seeds that are split for each client. */
  public LoadGenerator startClients(Request request, Mode mode, SplittableRandom seeds) {
    for (int left = free.drainPermits(); left > 0; left--) {
      SplittableRandom random = seeds.split();
      Supplier<CompletableFuture<?>> client = () -> request.send(random);
      if (mode == Mode.THREADS) {
        DaemonThreads.unstarted(() -> runBlocking(client), "load-" + left).start();
      } else {
        runAsync(client);
      }
    }
    return this;
  }

  /** Measures the running load after a warm-up, and stops it. */
  public LoadResult measureAndStop(
      String system, String operation, Duration warmUp, Duration measured, List<Long> serverPids)
      throws InterruptedException {
    Thread.sleep(warmUp.toMillis());
    LoadResult result = measure(system, operation, measured, serverPids);
    stop();
    return result;
  }

  /** Measures the running load for a time. */
  public LoadResult measure(
      String system, String operation, Duration measured, List<Long> serverPids)
      throws InterruptedException {
    recorder.reset();
    long errorsBefore = errors.get();
    ProcessCost before = ProcessCost.of(serverPids);
    ProcessCost ownBefore = ProcessCost.ofThisProcess();
    long start = System.nanoTime();
    Thread.sleep(measured.toMillis());
    Histogram latency = recorder.getIntervalHistogram();
    double seconds = (System.nanoTime() - start) / 1e9;
    ProcessCost used = ProcessCost.of(serverPids).since(before);
    ProcessCost own = ProcessCost.ofThisProcess().since(ownBefore);
    long failed = errors.get() - errorsBefore;
    return new LoadResult(
        system,
        operation,
        maxInFlight,
        latency.getTotalCount(),
        failed,
        seconds,
        latency,
        used,
        own);
  }

  /**
   * Returns the latencies of the successful requests since the last call, in nanoseconds from their
   * sending.
   */
  public Histogram interval() {
    return recorder.getIntervalHistogram();
  }

  /** Returns the number of successful requests since the start. */
  public long successes() {
    return successes.get();
  }

  /** Returns the number of failures since the start. */
  public long errors() {
    return errors.get();
  }

  /** Waits for the last responses after {@link #send}. */
  public void drain() throws InterruptedException {
    acquire(maxInFlight);
    free.release(maxInFlight);
  }

  /**
   * Ends the load for good, and waits for the last responses. Throws if it has ended early: its
   * figures would be wrong.
   */
  public void stop() throws InterruptedException {
    stopped = true;
    Exception failure = senderFailure;
    if (failure != null) {
      throw new IllegalStateException("the load ended early: " + failure.getMessage(), failure);
    }
    drain();
  }

  private void acquire(int permits) throws InterruptedException {
    if (!free.tryAcquire(permits, RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException(
          "requests have no response after " + RESPONSE_TIMEOUT_SECONDS + " s");
    }
  }

  private void runBlocking(Supplier<CompletableFuture<?>> client) {
    while (!stopped) {
      long start = System.nanoTime();
      Throwable failure = attempt(client).handle((response, failed) -> failed).join();
      record(start, failure);
      if (failure != null) {
        CompletableFuture.runAsync(() -> {}, AFTER_FAILURE).join();
      }
    }
    free.release();
  }

  /**
   * Sends requests of one client until a response is not available immediately. That response then
   * continues the loop.
   */
  private void runAsync(Supplier<CompletableFuture<?>> client) {
    while (!stopped) {
      long start = System.nanoTime();
      CompletableFuture<?> response = attempt(client);
      if (!response.isDone() || response.isCompletedExceptionally()) {
        Futures.onComplete(response, (value, failure) -> {
          record(start, failure);
          if (failure == null) {
            runAsync(client);
          } else {
            AFTER_FAILURE.execute(() -> runAsync(client));
          }
        });
        return;
      }
      record(start, null);
    }
    free.release();
  }

  private static CompletableFuture<?> attempt(Supplier<CompletableFuture<?>> request) {
    try {
      return request.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void record(long start, @Nullable Throwable failure) {
    if (failure == null) {
      recorder.recordValue(System.nanoTime() - start);
      successes.incrementAndGet();
    } else if (errors.getAndIncrement() == 0) {
      firstFailure.set(Futures.cause(failure));
      LOG.warn("request failed, further failures are only counted: cause={}", failure.toString());
    }
  }
}
