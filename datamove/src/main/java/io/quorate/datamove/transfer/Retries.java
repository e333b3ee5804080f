package io.quorate.datamove.transfer;

import io.quorate.api.Internal;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.Outage;
import io.quorate.concurrent.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Repeats idempotent requests of a backup or restore while the cluster is unavailable. Thread-safe.
 * Blocks.
 *
 * @hidden
 */
@Internal
public final class Retries {
  private final Consumer<String> progress;

  /**
   * Creates the retries of one run.
   *
   * @param progress receives the reason of each retry
   */
  public Retries(Consumer<String> progress) {
    this.progress = progress;
  }

  /**
   * Sends a request and returns its result.
   *
   * @throws BackupException if the thread is interrupted
   * @throws CompletionException if the cluster refuses the request, or is unavailable for ten
   *     minutes
   */
  public <T> T join(Supplier<CompletableFuture<T>> request) {
    return call(() -> request.get().join());
  }

  /** Same as {@link #join}, for a request whose first attempt was sent before. */
  public <T> T finish(CompletableFuture<T> first, Supplier<CompletableFuture<T>> again) {
    AtomicBoolean sent = new AtomicBoolean(true);
    return join(() -> sent.getAndSet(false) ? first : again.get());
  }

  /** Same as {@link #join}, for a step that blocks. */
  public void run(Runnable step) {
    call(() -> {
      step.run();
      return true;
    });
  }

  /** Same as {@link #join}, for a step that blocks and has a result. */
  public <T> T call(Supplier<T> step) {
    Outage outage = new Outage(Outage.COPY_LIMIT);
    try {
      while (!Thread.interrupted()) {
        try {
          return step.get();
        } catch (CompletionException e) {
          if (!Outage.isTemporary(e)
              || !outage.awaitRetry(() ->
                  progress.accept("waiting for the cluster: " + Futures.cause(e).getMessage()))) {
            throw e;
          }
        }
      }
      throw new InterruptedException();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BackupException("interrupted", e);
    }
  }
}
