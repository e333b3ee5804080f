package io.quorate.concurrent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs jobs on temporary threads until all are done or one fails. Not thread-safe. Blocks. */
public final class ParallelJobs<T> implements AutoCloseable {
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

  private final ExecutorService threads;
  private final CompletionService<T> ended;
  private final List<Future<T>> submitted = new ArrayList<>();

  /** Starts the jobs in their order. */
  public ParallelJobs(String threadName, int parallel, List<Callable<T>> jobs) {
    threads = Executors.newFixedThreadPool(parallel, DaemonThreads.numbered(threadName));
    ended = new ExecutorCompletionService<>(threads);
    jobs.forEach(job -> submitted.add(ended.submit(job)));
  }

  /**
   * Returns the results in the order of the jobs, or throws the first failure. The callbacks run on
   * this thread.
   *
   * @param done receives each result when its job has ended
   */
  public List<T> await(Consumer<T> done, Runnable everyFewSeconds)
      throws InterruptedException, ExecutionException {
    long reportAt = System.nanoTime() + REPORT_NANOS;
    for (int left = submitted.size(); left > 0; ) {
      Future<T> next = ended.poll(reportAt - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (next == null) {
        everyFewSeconds.run();
        reportAt = System.nanoTime() + REPORT_NANOS;
      } else {
        done.accept(next.get());
        left--;
      }
    }
    List<T> results = new ArrayList<>();
    for (Future<T> job : submitted) {
      results.add(job.get());
    }
    return results;
  }

  /**
   * Starts no further job, and lets the running ones end, so that the caller knows their effects.
   * The jobs must limit this wait.
   */
  public void finishRunning() throws InterruptedException {
    submitted.forEach(job -> job.cancel(false));
    threads.shutdown();
    threads.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
  }

  /**
   * Interrupts the running jobs and waits for them: the caller may next close native memory that
   * they read.
   */
  @Override
  public void close() {
    Termination.interrupt(threads, STOP_TIMEOUT);
  }
}
