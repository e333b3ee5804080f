package io.quorate.health;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Finds the health of a running process. Thread-safe; never blocks. */
@FunctionalInterface
public interface HealthProbe {
  /**
   * Returns at least the conditions that the question needs, within a few seconds. The future does
   * not fail.
   */
  CompletableFuture<ProcessHealth> check(HealthQuestion question);

  /** Returns the probe of a process that knows its health without a request. */
  static HealthProbe of(Supplier<ProcessHealth> known) {
    return question -> CompletableFuture.completedFuture(known.get());
  }
}
