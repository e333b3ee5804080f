package io.quorate.concurrent;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic, delayed and immediate work of one component on one thread. A failure is
 * logged, and the work goes on; the JDK's scheduled executors would cancel it without a word. Work
 * that arrives after the scheduler was stopped is dropped. The thread starts with the first work.
 * Thread-safe.
 */
public final class TaskScheduler implements Executor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TaskScheduler.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(60);

  /** The code of a task. */
  @FunctionalInterface
  public interface Work {
    void run() throws Exception;
  }

  private final String name;
  private final ScheduledThreadPoolExecutor thread;
  private final RepeatedFailureLog failures;

  /** @param name of the thread */
  public TaskScheduler(String name) {
    this.name = name;
    this.failures = failureLog("task of thread " + name);
    this.thread = new ScheduledThreadPoolExecutor(1, DaemonThreads.named(name));
    thread.setRemoveOnCancelPolicy(true);
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /**
   * Runs short work periodically on an event loop of the caller, until the result is cancelled or
   * the loop ends.
   */
  public static ScheduledFuture<?> every(
      ScheduledExecutorService loop, Duration pause, String description, Work work) {
    RepeatedFailureLog failures = failureLog(description);
    return loop.scheduleWithFixedDelay(
        () -> run(work, failures, loop), pause.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Defines a task, without running it.
   *
   * @param description names the work in the log, such as "lease scan"
   */
  public Task task(String description, Work work) {
    return new Task(description, work);
  }

  @Override
  public void execute(Runnable work) {
    offer(work);
  }

  /** Queues work. Returns false if the scheduler is stopped. */
  public boolean offer(Runnable work) {
    return !after(Duration.ZERO, work).isCancelled();
  }

  /**
   * Runs work once after a delay, unless the result is cancelled or the scheduler is stopped
   * before.
   */
  @CanIgnoreReturnValue // A failure of the work is logged.
  public Future<?> after(Duration delay, Runnable work) {
    try {
      return thread.schedule(
          () -> run(work::run, failures, thread), delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException stopped) {
      CompletableFuture<?> dropped = new CompletableFuture<>();
      dropped.cancel(false);
      return dropped;
    }
  }

  /**
   * Stops after the work that is due, without an interrupt, which would close the files that the
   * thread uses.
   *
   * @param timeout zero: do not wait
   * @return whether the thread has ended
   */
  @CanIgnoreReturnValue
  public boolean stop(Duration timeout) {
    return warnUnless(Termination.drain(thread, timeout), timeout);
  }

  /** Same as {@link #stop}, but drops the queued work and interrupts the running work. */
  @CanIgnoreReturnValue
  public boolean interrupt(Duration timeout) {
    return warnUnless(Termination.interrupt(thread, timeout), timeout);
  }

  /**
   * Stops for an owner that must not go on while work is running, for example because it closes the
   * database next.
   *
   * @throws IllegalStateException if the thread has not ended within a minute
   */
  @Override
  public void close() {
    if (!Termination.drain(thread, CLOSE_TIMEOUT)) {
      throw new IllegalStateException("thread " + name + " did not stop in time");
    }
  }

  private boolean warnUnless(boolean ended, Duration timeout) {
    if (!ended && !timeout.isZero()) {
      LOG.warn("thread={} is still running: elapsed_ms={}", name, timeout.toMillis());
    }
    return ended;
  }

  private static RepeatedFailureLog failureLog(String description) {
    return new RepeatedFailureLog(description + " failed", LOG::error);
  }

  private static void run(Work work, RepeatedFailureLog failures, ScheduledExecutorService thread) {
    try {
      work.run();
    } catch (Throwable failure) {
      // Errors too: the executor would put them into a future that nothing reads.
      if (thread.isShutdown()) {
        LOG.debug("task failed while its thread was stopping", failure);
      } else {
        failures.failed(failure);
      }
    }
  }

  /** Work that runs more than once. Thread-safe. */
  public final class Task {
    private final Work work;
    private final RepeatedFailureLog failures;
    private final AtomicBoolean woken = new AtomicBoolean();

    private Task(String description, Work work) {
      this.work = work;
      this.failures = failureLog(description);
    }

    /** Runs the task after each pause, until the scheduler is stopped. */
    @CanIgnoreReturnValue
    public Task every(Duration pause) {
      return every(() -> pause);
    }

    /** Same, with a pause that is determined now, and on the scheduler's thread after each run. */
    @CanIgnoreReturnValue
    public Task every(Supplier<Duration> pause) {
      repeat(pause.get(), pause);
      return this;
    }

    private void repeat(Duration pause, Supplier<Duration> next) {
      after(pause, () -> {
        run(work, failures, thread);
        Duration following = pause;
        try {
          following = next.get();
        } finally {
          repeat(following, next);
        }
      });
    }

    /** Runs the task before its repetitions begin, for an owner that needs the first result. */
    public void runOnCallingThread() {
      run(work, failures, thread);
    }

    /**
     * Runs the task once more, as soon as the thread is free. Calls before that run begins share
     * it.
     */
    public void wake() {
      if (woken.compareAndSet(false, true)) {
        execute(() -> {
          woken.set(false);
          run(work, failures, thread);
        });
      }
    }
  }
}
