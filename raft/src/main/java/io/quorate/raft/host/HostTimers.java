package io.quorate.raft.host;

import com.alipay.sofa.jraft.util.timer.HashedWheelTimer;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.raft.jraft.JraftThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All timers of one host's groups. They use one timer wheel and one thread, which only finds due tasks. Thread-safe.
 *
 * <p>Due tasks run on shared threads. All tasks that are due together run as one task, so heartbeats of many groups
 * cost one wake-up and are sent in one frame. For the same reason, their delays are rounded to a common interval.
 */
final class HostTimers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostTimers.class);
  /** Each tick costs a wake-up. The shortest relevant delay is {@link #HEARTBEAT_NANOS}. */
  private static final int TICK_MILLIS = 25;

  private static final int WHEEL = 256;
  private static final long HEARTBEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final RepeatedFailureLog timerFailures =
      new RepeatedFailureLog("jraft timer failed", LOG::error);
  private final HashedWheelTimer wheel;
  private final Due heartbeats;
  private volatile boolean closed;
  private final Due elections;

  HostTimers(long store, Executor heartbeatExecutor, Executor electionExecutor) {
    this.wheel = new HashedWheelTimer(
        DaemonThreads.named("raft-timer-s" + store), TICK_MILLIS, TimeUnit.MILLISECONDS, WHEEL);
    this.heartbeats = new Due(heartbeatExecutor, 64);
    // Elections may block on disk I/O one after the other, so fewer of them run as one task.
    this.elections = new Due(electionExecutor, 4);
  }

  /**
   * Runs a task periodically on the timer's thread until the host closes. The task must not block.
   */
  void every(long millis, Runnable task) {
    every(millis, task, new RepeatedFailureLog("periodic task failed", LOG::error));
  }

  private void every(long millis, Runnable task, RepeatedFailureLog failures) {
    arm(
        timeout -> {
          try {
            task.run();
          } catch (RuntimeException e) {
            failures.failed(e);
          }
          every(millis, task, failures);
        },
        millis);
  }

  /** Runs a task once on the election threads. */
  void later(long millis, Runnable task) {
    arm(timeout -> elections.add(task), millis);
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
   * Calls {@code due} on the timer's thread after the delay.
   *
   * @throws IllegalStateException if the host has closed
   */
  Timeout after(long nanos, Runnable due) {
    return wheel.newTimeout(timeout -> due.run(), nanos, TimeUnit.NANOSECONDS);
  }

  /** Shortens a delay so that it ends together with those of other heartbeats. */
  static long aligned(long nanos) {
    return nanos > 2 * HEARTBEAT_NANOS
        ? nanos - Math.floorMod(System.nanoTime() + nanos, HEARTBEAT_NANOS)
        : nanos;
  }

  /**
   * Sets a timer. Has no effect after the host has closed: streams that end late may still schedule
   * elections.
   */
  private void arm(TimerTask task, long millis) {
    if (closed) {
      return;
    }
    try {
      wheel.newTimeout(task, millis, TimeUnit.MILLISECONDS);
    } catch (IllegalStateException stopped) {
      if (!closed) {
        throw stopped;
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    wheel.stop();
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
