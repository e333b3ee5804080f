package io.quorate.client.bulk;

import io.quorate.concurrent.DaemonThreads;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Runs a job for each batch of an import on several threads. Stateless. Blocks. */
public final class BatchJobs {
  private BatchJobs() {}

  /**
   * Runs the jobs until one fails. Unless this thread is interrupted, no job is in progress on return, so the caller knows what was
   * written.
   *
   * @param done called on this thread after each job
   */
  public static void run(
      List<ImportBatches.Batch> batches,
      int parallel,
      Consumer<ImportBatches.Batch> job,
      Consumer<ImportBatches.Batch> done)
      throws InterruptedException {
    ExecutorService threads =
        Executors.newFixedThreadPool(parallel, DaemonThreads.numbered("quorate-import"));
    AtomicBoolean stopped = new AtomicBoolean();
    try {
      CompletionService<ImportBatches.Batch> ended = new ExecutorCompletionService<>(threads);
      for (ImportBatches.Batch batch : batches) {
        var unused = ended.submit(() -> {
          if (!stopped.get()) {
            job.accept(batch);
          }
          return batch;
        });
      }
      for (int i = 0; i < batches.size(); i++) {
        done.accept(ended.take().get());
      }
    } catch (InterruptedException e) {
      threads.shutdownNow();
      // Ends the wait below.
      Thread.currentThread().interrupt();
      throw e;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new CompletionException(e.getCause());
    } finally {
      stopped.set(true);
      threads.shutdown();
      // The timeouts of the requests limit this wait.
      var unused = threads.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    }
  }
}
