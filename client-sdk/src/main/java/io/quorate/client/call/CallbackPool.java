package io.quorate.client.call;

import io.quorate.client.ClientConfig;
import io.quorate.client.WaitingCaller;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.RepeatedFailureLog;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Runs the user's callbacks: dependents of futures, watch listeners and transaction functions. No
 * callback runs inside {@link #execute}, is dropped, or waits long for another one. They run with
 * the context class loader of the thread that created the client, as {@code ServiceLoader} and
 * frameworks expect. Owned by a client. Thread-safe.
 */
/*
 * All callbacks wait in one queue, and belong to no thread before they start. While the queue is not empty, the executor
 * has a worker that has not started yet. So any free thread continues when a callback blocks, and a batch of responses
 * costs one thread switch. Spare threads take over while the executor rejects workers or starts them too late.
 */
public final class CallbackPool implements Executor, AutoCloseable {
  private static final long CLOSE_SECONDS_MAX = 5;
  private static final int SPARE_THREADS_MAX = 4096;
  private static final long SPARE_IDLE_SECONDS = 10;
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /** A worker returns its thread after this many callbacks, since the executor has other tasks. */
  private static final int CALLBACKS_PER_WORKER = 64;

  private record Callback(Runnable task, long sinceNanos) {}

  private final RepeatedFailureLog delays = new RepeatedFailureLog(
      "callbacks wait for earlier ones, and run on spare threads",
      LoggerFactory.getLogger(CallbackPool.class)::warn);

  private final Queue<Callback> waiting = new ConcurrentLinkedQueue<>();
  private final ThreadPoolExecutor spare = new ThreadPoolExecutor(
      0,
      SPARE_THREADS_MAX,
      SPARE_IDLE_SECONDS,
      TimeUnit.SECONDS,
      new SynchronousQueue<>(),
      DaemonThreads.named("quorate-client-callback-spare"));

  private final Executor threads;
  private final @Nullable ForkJoinPool own;
  private final long waitNanos;
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

  private final AtomicBoolean workerPending = new AtomicBoolean();
  private final AtomicBoolean sparePending = new AtomicBoolean();
  private final AtomicBoolean monitored = new AtomicBoolean();

  /** Whether a callback has waited too long since the executor last started a worker. */
  private volatile boolean stalled;

  /** @param waitNanos time after which a waiting callback runs on a spare thread */
  private CallbackPool(Executor threads, @Nullable ForkJoinPool own, long waitNanos) {
    this.threads = threads;
    this.own = own;
    this.waitNanos = waitNanos;
  }

  /** Uses the user's executor if one is configured, otherwise a pool owned by the client. */
  public static CallbackPool of(ClientConfig config) {
    if (config.callbackExecutor().isPresent()) {
      // The user has chosen these threads, so others replace them only to keep the deadline.
      long waitNanos = Math.min(WAIT_NANOS_MAX, config.requestTimeout().toNanos() / 10);
      return new CallbackPool(config.callbackExecutor().get(), null, waitNanos);
    }
    ForkJoinPool pool = open(config.callbackThreads());
    return new CallbackPool(pool, pool, WAIT_NANOS);
  }

  /**
   * Creates a fork-join pool, which adds threads while callbacks wait for other futures of the
   * client. Its threads are daemons.
   */
  private static ForkJoinPool open(int threads) {
    AtomicInteger number = new AtomicInteger();
    return new ForkJoinPool(
        threads,
        pool -> {
          ForkJoinWorkerThread thread =
              ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
          thread.setName("quorate-client-callback-" + number.incrementAndGet());
          return thread;
        },
        null,
        /* asyncMode= */ true);
  }

  @Override
  public void execute(Runnable task) {
    waiting.add(new Callback(task, System.nanoTime()));
    startWorker();
    startOnSpare(monitored, this::monitor);
  }

  private void startWorker() {
    if (claim(workerPending) && !Handover.offer(threads, this::workForExecutor)) {
      workerPending.set(false);
      startSpareWorker();
    } else if (stalled) {
      startSpareWorker();
    }
  }

  private void workForExecutor() {
    stalled = false;
    work(workerPending);
  }

  private void startSpareWorker() {
    startOnSpare(sparePending, () -> work(sparePending));
  }

  private void startOnSpare(AtomicBoolean started, Runnable task) {
    if (claim(started)) {
      try {
        spare.execute(task);
      } catch (RejectedExecutionException full) {
        // The monitor or the next callback tries again.
        started.set(false);
        delays.failed("all " + SPARE_THREADS_MAX + " spare threads are blocked too");
      }
    }
  }

  private static boolean claim(AtomicBoolean flag) {
    return !flag.get() && flag.compareAndSet(false, true);
  }

  private void work(AtomicBoolean pending) {
    pending.set(false);
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    try {
      for (int i = 0; i < CALLBACKS_PER_WORKER; i++) {
        Callback next = waiting.poll();
        if (next == null) {
          return;
        }
        if (!waiting.isEmpty()) {
          startWorker();
        }
        thread.setContextClassLoader(loader);
        next.task().run();
      }
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /** Runs until it finds the queue empty. A shared timer thread could be blocked by a callback. */
  private void monitor() {
    do {
      LockSupport.parkNanos(CHECK_NANOS);
      Callback oldest = waiting.peek();
      if (oldest != null && System.nanoTime() - oldest.sinceNanos() > waitNanos) {
        delays.failed("give long or blocking work an executor of its own");
        stalled = true;
        startSpareWorker();
      }
      monitored.set(false);
    } while (!waiting.isEmpty() && claim(monitored));
  }

  /**
   * Returns an executor that uses the given one, and this pool for the tasks that it rejects or
   * would run on the calling thread.
   */
  public Executor preferring(Executor preferred) {
    return preferred instanceof WaitingCaller
        ? preferred
        : task -> {
          if (!Handover.offer(preferred, task)) {
            execute(task);
          }
        };
  }

  /** Completes a future of the I/O threads on the callback threads. */
  public <T> CompletableFuture<T> publish(CompletableFuture<T> direct) {
    return Futures.publish(direct, this, CallResults::unwrap);
  }

  /**
   * Waits up to 5 s for running callbacks, unless one of them is the caller. Later ones run on
   * spare threads, which end when they are idle.
   */
  @Override
  @SuppressWarnings("ReferenceEquality") // Identity is meant.
  public void close() {
    spare.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    ForkJoinPool pool = own;
    if (pool == null) {
      return;
    }
    pool.shutdown();
    boolean insideCallback =
        Thread.currentThread() instanceof ForkJoinWorkerThread worker && worker.getPool() == pool;
    try {
      if (!insideCallback) {
        var _ = pool.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
