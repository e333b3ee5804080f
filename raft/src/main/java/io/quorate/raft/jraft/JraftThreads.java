package io.quorate.raft.jraft;

import io.quorate.raft.mailbox.LocalRunQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks that jraft submits to its own process-wide thread pools. Those pools have no queue
 * and throw an exception when all 64 or 100 threads are busy. jraft does not handle this: a
 * heartbeat timer would never be set again, or an append would never reach the disk. So the pools
 * are shut down, and their rejected tasks run here in FIFO order, on few threads that stop when
 * idle.
 */
public final class JraftThreads {
  private static final Logger LOG = LoggerFactory.getLogger(JraftThreads.class);
  private static final int THREADS = 16;

  /**
   * Tasks that the current thread submitted while it runs timers. It runs them itself afterwards,
   * when it holds no lock.
   */
  private static final ThreadLocal<@Nullable Deque<Runnable>> DEFERRED_TASKS = new ThreadLocal<>();

  private static final Executor CALLBACKS = new ForkJoinPool(
      THREADS,
      pool -> {
        ForkJoinWorkerThread thread =
            ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
        thread.setName("raft-callback-" + thread.getPoolIndex());
        return thread;
      },
      (thread, failure) -> LOG.error("jraft thread task failed: thread={}", thread, failure),
      true);

  private static boolean adopted;

  private JraftThreads() {}

  /** Replaces jraft's pools. Called once per process, before the first node is created. */
  static synchronized void adopt() {
    if (adopted) {
      return;
    }
    JraftFields.pools().forEach(JraftThreads::adopt);
    adopted = true;
  }

  private static void adopt(ThreadPoolExecutor theirs) {
    theirs.setRejectedExecutionHandler((task, pool) -> take(task));
    theirs.shutdown();
  }

  private static void take(Runnable task) {
    Deque<Runnable> deferred = DEFERRED_TASKS.get();
    if (deferred != null) {
      deferred.add(task);
    } else if (!LocalRunQueue.takesCallback(task, CALLBACKS)) {
      CALLBACKS.execute(task);
    }
  }

  /**
   * Runs a task and then, on the same thread, the tasks that it submitted to jraft's pools. This
   * saves a thread switch for each heartbeat.
   */
  public static void runWithDeferredTasks(Runnable task) {
    Deque<Runnable> deferred = new ArrayDeque<>(2);
    DEFERRED_TASKS.set(deferred);
    try {
      task.run();
    } finally {
      DEFERRED_TASKS.remove();
      for (Runnable next = deferred.poll(); next != null; next = deferred.poll()) {
        next.run();
      }
    }
  }

  public static Executor callbacks() {
    return CALLBACKS;
  }
}
