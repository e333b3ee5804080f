package io.quorate.client.store;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task at the earliest of the requested times, and forgets the later ones. So many requests
 * share one scheduled task. Confined to the loop.
 */
final class EarliestTimer {
  private final ScheduledExecutorService loop;
  private final Runnable task;
  private @Nullable Future<?> scheduled;
  private long dueNanos;

  /** @param task must request the next time itself if work remains */
  EarliestTimer(ScheduledExecutorService loop, Runnable task) {
    this.loop = loop;
    this.task = task;
  }

  /** Runs the task at this time of {@code System.nanoTime}, or earlier. */
  void runBy(long nanos) {
    if (scheduled != null) {
      if (nanos - dueNanos >= 0) {
        return;
      }
      scheduled.cancel(/* mayInterruptIfRunning= */ false);
    }
    dueNanos = nanos;
    scheduled = loop.schedule(this::run, nanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  private void run() {
    scheduled = null;
    task.run();
  }
}
