package io.quorate.raft.mailbox;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a thread run the non-blocking mailboxes that it wakes, since a thread switch costs more than
 * most of their work. They run in the order of their wake-ups, so all groups of a message pass one
 * stage before the next stage begins. What they send leaves together ({@link BatchEnd}). Work that
 * remains after {@link #BUDGET_NANOS} moves to the pools. Confined to its thread.
 */
public final class LocalRunQueue {
  private static final Logger LOG = LoggerFactory.getLogger(LocalRunQueue.class);
  private static final ThreadLocal<LocalRunQueue> HERE =
      ThreadLocal.withInitial(LocalRunQueue::new);

  /**
   * Limits how long the other connections of an event loop wait, and spreads a high load over the
   * threads.
   */
  static final long BUDGET_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /**
   * Work that does not block.
   *
   * @param executor runs the work if this thread has no time for it
   */
  record Task(Runnable work, Executor executor) {}

  /** Contains each mailbox at most once. */
  private final ArrayDeque<Task> tasks = new ArrayDeque<>();

  private boolean open;
  private boolean callbacks;

  private LocalRunQueue() {}

  /**
   * Runs the arrival, and then the non-blocking mailboxes that it wakes, directly or through each
   * other. Inside another call, the mailboxes are left to that call. The caller must hold no lock.
   */
  public static void handle(Runnable arrival) {
    handle(arrival, System::nanoTime, BUDGET_NANOS);
  }

  /** Like {@link #handle}, but the mailboxes run on their pools. */
  public static void together(Runnable arrivals) {
    handle(arrivals, System::nanoTime, 0);
  }

  static void handle(Runnable arrival, LongSupplier clock, long budgetNanos) {
    LocalRunQueue here = HERE.get();
    if (here.open) {
      arrival.run();
      return;
    }
    here.open = true;
    BatchEnd batch = BatchEnd.begin();
    try {
      arrival.run();
    } finally {
      here.finish(batch, clock, clock.getAsLong() + budgetNanos);
    }
  }

  private void finish(BatchEnd batch, LongSupplier clock, long deadline) {
    try {
      callbacks = false;
      do {
        while (!tasks.isEmpty() && clock.getAsLong() - deadline < 0) {
          run(tasks.remove());
        }
        moveToPools();
        // These actions may wake more mailboxes.
        batch.runAll();
      } while (!tasks.isEmpty());
    } finally {
      open = false;
      batch.end();
    }
  }

  private void run(Task task) {
    try {
      task.work().run();
    } catch (RuntimeException | Error failure) {
      // Like a thread pool: the task ends and the thread continues.
      LOG.error("mailbox task failed", failure);
    }
    callbacks = false;
  }

  /**
   * Queues a task after the current work of this thread. Returns false outside of {@link #handle}.
   */
  static boolean takes(Task task) {
    LocalRunQueue here = HERE.get();
    return here.open && here.tasks.add(task);
  }

  /** Lets {@link #takesCallback} accept tasks until the current task ends. */
  static void acceptCallbacks() {
    HERE.get().callbacks = true;
  }

  /**
   * Queues a task after the current work of this thread, if the current stage only creates short,
   * non-blocking tasks. Otherwise returns false.
   *
   * @param executor runs the task if this thread is too busy
   */
  public static boolean takesCallback(Runnable task, Executor executor) {
    LocalRunQueue here = HERE.get();
    return here.callbacks && here.tasks.add(new Task(task, executor));
  }

  /** Passes on all work that this thread has deferred, because it is about to wait. */
  static void handOver() {
    BatchEnd.runNow();
    HERE.get().moveToPools();
  }

  /** Gives each pool its tasks as one batch, which wakes one thread. */
  private void moveToPools() {
    if (tasks.isEmpty()) {
      return;
    }
    Map<Executor, List<Task>> batches = new LinkedHashMap<>();
    for (Task task = tasks.poll(); task != null; task = tasks.poll()) {
      batches.computeIfAbsent(task.executor(), pool -> new ArrayList<>()).add(task);
    }
    batches.forEach((pool, batch) -> {
      try {
        pool.execute(() -> handle(() -> HERE.get().tasks.addAll(batch)));
      } catch (RejectedExecutionException closed) {
        LOG.debug("mailbox tasks rejected, their pool is closed: tasks={}", batch.size());
      }
    });
  }
}
