package io.quorate.datamove.backup;

import io.quorate.client.backup.BackupException;
import io.quorate.concurrent.ParallelJobs;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;

/** Runs the jobs of a backup or restore in parallel. Stateless. Blocks. */
final class BackupJobs {
  private BackupJobs() {}

  /**
   * Returns the results in the order of the jobs. Throws the first failure and interrupts the other
   * jobs.
   */
  static <T> List<T> run(int parallel, List<Callable<T>> jobs, Runnable everyFewSeconds) {
    try (ParallelJobs<T> running = new ParallelJobs<>("backup", parallel, jobs)) {
      return running.await(result -> {}, everyFewSeconds);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BackupException("interrupted", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException known
          ? known
          : new BackupException(String.valueOf(e.getCause()), e);
    }
  }
}
