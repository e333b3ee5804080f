package io.quorate.region.serve;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Pauses of a process on virtual time. Short pauses get a new random length, so that the client's
 * own random numbers do not affect the simulation.
 */
final class SimTimers implements Executor {
  private static final long PAUSE_MAX_NANOS = 1_000_000_000;

  private final SimProcess process;

  SimTimers(SimProcess process) {
    this.process = process;
  }

  /** Returns a future that completes after the pause. It can be cancelled. */
  CompletableFuture<Void> pause(long nanos) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    long virtual =
        nanos < PAUSE_MAX_NANOS ? process.scheduler().pick(1_000_000, 100_000_000) : nanos;
    process.after(virtual, () -> over.complete(null));
    return over;
  }

  @Override
  public void execute(Runnable task) {
    process.scheduler().execute(() -> process.run(task));
  }
}
