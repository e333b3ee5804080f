package io.quorate.client.call;

import io.quorate.client.ClientConfig;
import io.quorate.concurrent.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs the user's callbacks: dependents of futures, watch listeners and transaction functions. They
 * run with the context class loader of the thread that created the client, as {@code ServiceLoader}
 * and frameworks expect. Owned by a client. Thread-safe.
 */
/*
 * No callback is dropped, since its caller would wait forever. A callback that the executor rejects, because the client
 * was closed or the user's executor is full, runs on the JVM's common pool.
 */
public final class CallbackPool implements Executor, AutoCloseable {
  private static final long CLOSE_SECONDS_MAX = 5;
  private static final Executor COMMON = new CompletableFuture<Void>().defaultExecutor();

  private final Executor threads;
  private final @Nullable ForkJoinPool own;
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

  private CallbackPool(Executor threads, @Nullable ForkJoinPool own) {
    this.threads = threads;
    this.own = own;
  }

  /** Uses the user's executor if one is configured, otherwise a pool owned by the client. */
  public static CallbackPool of(ClientConfig config) {
    if (config.callbackExecutor().isPresent()) {
      return new CallbackPool(config.callbackExecutor().get(), null);
    }
    ForkJoinPool pool = open(config.callbackThreads());
    return new CallbackPool(pool, pool);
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
    Callback callback = new Callback(task);
    try {
      threads.execute(callback);
    } catch (RejectedExecutionException refused) {
      if (callback.started) {
        // The executor runs tasks on the calling thread, so the exception is the task's own.
        throw refused;
      }
      COMMON.execute(callback);
    }
  }

  /** Returns an executor that uses the given one, and this pool for the tasks that it rejects. */
  public Executor preferring(Executor preferred) {
    return task -> {
      try {
        preferred.execute(task);
      } catch (RejectedExecutionException rejected) {
        execute(task);
      }
    };
  }

  /** Completes a future of the I/O threads on the callback threads. */
  public <T> CompletableFuture<T> publish(CompletableFuture<T> direct) {
    return Futures.publish(direct, this, CallResults::unwrap);
  }

  /**
   * Waits up to 5 s for running callbacks, unless one of them is the caller. Later ones continue
   * after that.
   */
  @Override
  public void close() {
    ForkJoinPool pool = own;
    if (pool == null) {
      return;
    }
    pool.shutdown();
    boolean insideCallback =
        Thread.currentThread() instanceof ForkJoinWorkerThread worker && worker.getPool() == pool;
    try {
      if (!insideCallback) {
        boolean unused = pool.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs one task with the client's class loader. */
  private final class Callback implements Runnable {
    private final Runnable task;
    private volatile boolean started;

    Callback(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      started = true;
      Thread thread = Thread.currentThread();
      ClassLoader before = thread.getContextClassLoader();
      if (before == loader) {
        task.run();
        return;
      }
      thread.setContextClassLoader(loader);
      try {
        task.run();
      } finally {
        thread.setContextClassLoader(before);
      }
    }
  }
}
