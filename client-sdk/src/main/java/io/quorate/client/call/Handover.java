package io.quorate.client.call;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Passes a task to an executor of the user, without running it inside the call. The caller may be
 * an I/O thread, and a full executor with {@code CallerRunsPolicy} would block it. Used once.
 */
final class Handover implements Runnable {
  private final Runnable task;

  /** The thread that is inside {@link Executor#execute}. */
  private volatile @Nullable Thread caller = Thread.currentThread();

  /** Confined to the caller. */
  private boolean returned;

  private Handover(Runnable task) {
    this.task = task;
  }

  /** Returns whether the executor has accepted the task. Otherwise it has not run. */
  static boolean offer(Executor executor, Runnable task) {
    Handover handover = new Handover(task);
    try {
      executor.execute(handover);
      return !handover.returned;
    } catch (RuntimeException rejected) {
      // The executors of frameworks reject tasks with their own exceptions.
      return false;
    } finally {
      handover.caller = null;
    }
  }

  @Override
  public void run() {
    if (Thread.currentThread().equals(caller)) {
      returned = true;
    } else {
      task.run();
    }
  }
}
