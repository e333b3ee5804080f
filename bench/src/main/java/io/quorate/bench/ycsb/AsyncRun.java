package io.quorate.bench.ycsb;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.Schedule;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import site.ycsb.Status;

/**
 * Sends operations without a thread for each. The latency of an operation counts from its planned
 * start, so a stall shows in all operations that it has delayed.
 *
 * @param maxInFlight maximum number of operations in progress
 */
record AsyncRun(Supplier<Operation> operations, int maxInFlight, OperationCounts counts)
    implements Driver {
  /** An operation that has started, with YCSB's name for its kind. */
  record Operation(String kind, CompletableFuture<?> response) {}

  @Override
  public void run(Schedule schedule) throws InterruptedException {
    LoadGenerator load = new LoadGenerator(maxInFlight);
    load.send(schedule, (_, due) -> {
      Operation operation = operations.get();
      return operation
          .response()
          .whenComplete((_, failure) -> record(operation.kind(), System.nanoTime() - due, failure));
    });
    load.drain();
  }

  private void record(String kind, long nanos, @Nullable Throwable failure) {
    counts.addLatency(failure == null ? kind : kind + "-FAILED", nanos / 1000);
    counts.addResult(kind, failure == null ? Status.OK : Status.ERROR);
    if (failure != null) {
      counts.explain(failure);
    }
  }
}
