package io.quorate.admission;

import io.quorate.api.Internal;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Divides long work on a thread of its own into short steps, and pauses between them as a
 * {@link BackgroundBudget} decides. Not thread-safe. Blocks.
 *
 * @hidden
 */
@Internal
public final class BackgroundPacer {
  private static final long STEP_NANOS = 2_000_000;

  private final BackgroundBudget budget;
  private final LongSupplier clock;
  private final LongConsumer sleep;
  private long stepBegan;

  /** Begins the first step. */
  public BackgroundPacer(BackgroundBudget budget) {
    this(budget, System::nanoTime, LockSupport::parkNanos);
  }

  BackgroundPacer(BackgroundBudget budget, LongSupplier clock, LongConsumer sleep) {
    this.budget = budget;
    this.clock = clock;
    this.sleep = sleep;
    this.stepBegan = clock.getAsLong();
  }

  /** Begins a new step after a wait, which must not count as work. */
  public void beginStep() {
    stepBegan = clock.getAsLong();
  }

  /** Called after each small unit of work. */
  public void pauseIfDue() {
    long now = clock.getAsLong();
    if (now - stepBegan >= STEP_NANOS) {
      sleep.accept(budget.pauseAfter(this, now - stepBegan, now));
      stepBegan = clock.getAsLong();
    }
  }
}
