package io.quorate.bench.load;

import io.quorate.concurrent.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closed-loop clients: each sends its next request after the response to the previous one. A client is either a
 * blocking thread or a chain of futures that continues on the thread of the response, as in the clients of the compared
 * systems. Owned by one benchmark command.
 */
public final class ClosedLoop {
  private static final Logger LOG = LoggerFactory.getLogger(ClosedLoop.class);
  private static final long DRAIN_SECONDS = 60;

  /** A paced load makes up for a delay up to this long. After a longer one it would run at full speed for a while. */
  private static final long CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Delay of a client after a failure, so that it does not flood a server that refuses requests. */
  private static final Executor AFTER_FAILURE =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS);

  /** How a client waits for responses. */
  public enum Mode {
    THREADS,
    ASYNC
  }

  /** Sends one request. */
  @FunctionalInterface
  public interface Request {
    CompletableFuture<?> send(SplittableRandom random);
  }

  private final Request request;
  private final Mode mode;
  private final int clients;
  private final CountDownLatch running;
  private final Recorder recorder = new Recorder(3);
  private final AtomicLong errors = new AtomicLong();
  private final AtomicBoolean failureLogged = new AtomicBoolean();
  private final SplittableRandom seeds;
  private volatile boolean stopped;

  public ClosedLoop(Request request, Mode mode, int clients) {
    // With a fixed seed, each run would repeat the keys that the previous one has cached.
    this(request, mode, clients, new SplittableRandom());
  }

  /** @param seeds is split for each client */
  public ClosedLoop(Request request, Mode mode, int clients, SplittableRandom seeds) {
    this.seeds = seeds;
    this.request = request;
    this.mode = mode;
    this.clients = clients;
    this.running = new CountDownLatch(clients);
  }

  /** Runs all clients, first without and then with measurement. Call it only once. */
  public LoadResult run(
      String system, String operation, Duration warmUp, Duration measured, List<Long> serverPids)
      throws InterruptedException {
    start();
    Thread.sleep(warmUp.toMillis());
    LoadResult result = measure(system, operation, measured, serverPids);
    stop();
    return result;
  }

  /** Measures the running clients for a time. */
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
        system, operation, clients, latency.getTotalCount(), failed, seconds, latency, used, own);
  }

  /** Starts all clients, for callers that measure intervals themselves. Call it only once. */
  public void start() {
    for (int i = 0; i < clients; i++) {
      SplittableRandom random = seeds.split();
      if (mode == Mode.THREADS) {
        Thread thread = DaemonThreads.unstarted(() -> runWaiting(random), "load-" + i);
        thread.start();
      } else {
        runAsync(random);
      }
    }
  }

  /** Like {@link #start}, but one thread sends the requests at even intervals, whenever a client is free. */
  public void startAt(int perSecond) {
    DaemonThreads.unstarted(() -> runPaced(perSecond), "load-pace").start();
  }

  private void runPaced(int perSecond) {
    Semaphore free = new Semaphore(clients);
    SplittableRandom random = seeds.split();
    long interval = TimeUnit.SECONDS.toNanos(1) / perSecond;
    for (long due = System.nanoTime(); !stopped; ) {
      long early = due - System.nanoTime();
      if (early > 0) {
        LockSupport.parkNanos(early);
        continue;
      }
      free.acquireUninterruptibly();
      long start = System.nanoTime();
      due = start + Math.max(due - start, -CATCH_UP_NANOS) + interval;
      var unused = start(random).whenComplete((value, failure) -> {
        finish(start, failure);
        free.release();
      });
    }
    for (int client = 0; client < clients; client++) {
      free.acquireUninterruptibly();
      running.countDown();
    }
  }

  /** Returns the latencies since the last call. */
  public Histogram interval() {
    return recorder.getIntervalHistogram();
  }

  /** Returns the number of failures since the start. */
  public long errors() {
    return errors.get();
  }

  /** Stops the clients and waits for their last responses. */
  public void stop() throws InterruptedException {
    stopped = true;
    if (!running.await(DRAIN_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException(
          running.getCount() + " clients have no response after " + DRAIN_SECONDS + " s");
    }
  }

  private void runWaiting(SplittableRandom random) {
    while (!stopped) {
      long start = System.nanoTime();
      Throwable failure = start(random).handle((response, failed) -> failed).join();
      finish(start, failure);
      if (failure != null) {
        CompletableFuture.runAsync(() -> {}, AFTER_FAILURE).join();
      }
    }
    running.countDown();
  }

  /**
   * Sends requests of one client until a response is not available immediately. That response then continues the loop.
   */
  private void runAsync(SplittableRandom random) {
    while (!stopped) {
      long start = System.nanoTime();
      CompletableFuture<?> response = start(random);
      if (!response.isDone() || response.isCompletedExceptionally()) {
        var unused = response.whenComplete((value, failure) -> {
          finish(start, failure);
          if (failure == null) {
            runAsync(random);
          } else {
            AFTER_FAILURE.execute(() -> runAsync(random));
          }
        });
        return;
      }
      finish(start, null);
    }
    running.countDown();
  }

  private CompletableFuture<?> start(SplittableRandom random) {
    try {
      return request.send(random);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void finish(long start, @Nullable Throwable failure) {
    if (failure == null) {
      recorder.recordValue(System.nanoTime() - start);
      return;
    }
    errors.incrementAndGet();
    if (failureLogged.compareAndSet(false, true)) {
      LOG.warn("request failed, further failures are only counted: cause={}", failure.toString());
    }
  }
}
