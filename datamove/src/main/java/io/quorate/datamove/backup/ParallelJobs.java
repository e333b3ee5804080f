package io.quorate.datamove.backup;

import io.quorate.client.backup.BackupException;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Termination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs jobs in parallel on temporary threads. */
final class ParallelJobs {
  private static final long REPORT_SECONDS = 5;
  private static final long STOP_SECONDS = 120;

  private ParallelJobs() {}

  /** Returns the results in the order of the jobs. Throws the first failure and interrupts the other jobs. */
  static <T> List<T> run(int parallel, List<Callable<T>> jobs, Runnable everyFewSeconds) {
    ExecutorService threads = Executors.newFixedThreadPool(parallel, DaemonThreads.named("backup"));
    try {
      List<Future<T>> running = new ArrayList<>();
      jobs.forEach(job -> running.add(threads.submit(job)));
      List<T> results = new ArrayList<>();
      Reports reports = new Reports(everyFewSeconds);
      for (Future<T> each : running) {
        results.add(await(each, reports));
      }
      return results;
    } finally {
      // The caller closes what the jobs read, which may be native memory.
      Termination.interrupt(threads, Duration.ofSeconds(STOP_SECONDS));
    }
  }

  private static <T> T await(Future<T> job, Reports reports) {
    while (true) {
      try {
        return job.get(reports.dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        reports.run();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new BackupException("interrupted", e);
      } catch (ExecutionException e) {
        if (e.getCause() instanceof RuntimeException known) {
          throw known;
        }
        throw new BackupException(String.valueOf(e.getCause()), e);
      }
    }
  }

  /** Reports at a fixed interval, however short the jobs are. */
  private static final class Reports {
    private final Runnable report;
    private long dueNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(REPORT_SECONDS);

    Reports(Runnable report) {
      this.report = report;
    }

    void run() {
      report.run();
      dueNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(REPORT_SECONDS);
    }
  }
}
