package io.quorate.raft.host.timer;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.raft.jraft.JraftThreads;
import io.quorate.raft.mailbox.BatchEnd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All timers of one host's groups. They use one thread, which only finds due tasks, and sleeps
 * while none is due. Thread-safe.
 *
 * <p>Due tasks run on shared threads. All tasks that are due together run as one task, so
 * heartbeats of many groups cost one wake-up and are sent in one frame. For the same reason, their
 * delays are rounded to a common interval.
 */
public final class HostTimers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostTimers.class);
  /** Timers end at multiples of this time, so that they share wake-ups. */
  private static final long GRID_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long HEARTBEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final RepeatedFailureLog timerFailures =
      new RepeatedFailureLog("jraft timer failed", LOG::error);
  private final TaskScheduler thread;
  private final Due heartbeats;
  private final Due elections;

  public HostTimers(long store, Executor heartbeatExecutor, Executor electionExecutor) {
    this.thread = new TaskScheduler("raft-timer-s" + store);
    this.heartbeats = new Due(task -> heartbeatExecutor.execute(() -> BatchEnd.after(task)), 64);
    // Elections may block on disk I/O one after the other, so fewer of them run as one task.
    this.elections = new Due(electionExecutor, 4);
  }

  /**
   * Runs a task periodically on the timer's thread until the host closes. The task must not block.
   */
  public void every(long millis, Runnable task) {
    every(() -> millis, task);
  }

  /** Same, with an interval that is determined after each run. */
  public void every(LongSupplier millis, Runnable task) {
    thread.task("periodic task of Raft", task::run).every(() -> {
      long period = TimeUnit.MILLISECONDS.toNanos(millis.getAsLong());
      // Tasks with the same period, or a multiple of it, run in one wake-up.
      long now = System.nanoTime() + 2 * SLACK_NANOS;
      return toGrid(2 * SLACK_NANOS + period - Math.floorMod(now, period));
    });
  }

  /** Runs a task once on the election threads. */
  public void later(long millis, Runnable task) {
    after(TimeUnit.MILLISECONDS.toNanos(millis), () -> elections.add(task));
  }

  /** Runs a task on the election threads now. */
  void runElection(Runnable task) {
    elections.add(task);
  }

  /** Runs a task on the threads for heartbeats now. */
  void runHeartbeat(Runnable task) {
    heartbeats.add(task);
  }

  /**
   * Calls {@code due} on the timer's thread after the delay. Has no effect after the host has
   * closed.
   */
  @CanIgnoreReturnValue
  Future<?> after(long nanos, Runnable due) {
    return thread.after(toGrid(nanos), due);
  }

  private static Duration toGrid(long nanos) {
    // The caller may have read the clock a moment earlier to hit the grid.
    long earliest = System.nanoTime() + nanos - SLACK_NANOS;
    long atGrid = earliest + Math.floorMod(-earliest, GRID_NANOS);
    return Duration.ofNanos(atGrid - System.nanoTime());
  }

  /** Shortens a delay so that it ends together with those of other heartbeats. */
  static long aligned(long nanos) {
    return nanos > 2 * HEARTBEAT_NANOS
        ? nanos - Math.floorMod(System.nanoTime() + nanos, HEARTBEAT_NANOS)
        : nanos;
  }

  @Override
  public void close() {
    thread.interrupt(Duration.ZERO);
  }

  /** Tasks that came due; run in portions on an executor. */
  private final class Due {
    private final Executor executor;
    private final int portion;
    private final ReentrantLock lock = new ReentrantLock();

    @GuardedBy("lock")
    private List<Runnable> tasks = new ArrayList<>();

    Due(Executor executor, int portion) {
      this.executor = executor;
      this.portion = portion;
    }

    void add(Runnable task) {
      boolean first;
      lock.lock();
      try {
        if (tasks.size() >= portion) {
          tasks = new ArrayList<>();
        }
        List<Runnable> batch = tasks;
        first = batch.isEmpty();
        batch.add(task);
        if (first) {
          executor.execute(() -> run(batch));
        }
      } finally {
        lock.unlock();
      }
    }

    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    private void run(List<Runnable> batch) {
      lock.lock();
      try {
        if (tasks == batch) {
          tasks = new ArrayList<>();
        }
      } finally {
        lock.unlock();
      }
      for (Runnable task : batch) {
        try {
          JraftThreads.runWithDeferredTasks(task);
        } catch (RuntimeException e) {
          timerFailures.failed(e);
        }
      }
    }
  }
}
