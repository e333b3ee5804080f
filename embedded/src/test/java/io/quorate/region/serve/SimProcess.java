package io.quorate.region.serve;

import io.quorate.raft.sim.SimScheduler;

/**
 * Simulated process. It can die, or pause for a while (SIGSTOP) and continue as if no time had
 * passed.
 */
final class SimProcess {
  private final SimScheduler scheduler;
  private boolean alive = true;
  private long awakeAt;

  SimProcess(SimScheduler scheduler) {
    this.scheduler = scheduler;
  }

  SimScheduler scheduler() {
    return scheduler;
  }

  boolean isAlive() {
    return alive;
  }

  void die() {
    alive = false;
  }

  void standStill(long nanos) {
    awakeAt = scheduler.nanos() + nanos;
  }

  /**
   * Runs a task in the process. During a pause, the task runs after the pause. A dead process never
   * runs it.
   */
  void run(Runnable task) {
    if (!alive) {
      return;
    }
    long sleeps = awakeAt - scheduler.nanos();
    if (sleeps > 0) {
      scheduler.after(sleeps, () -> run(task));
    } else {
      task.run();
    }
  }

  /** Runs a task after a delay. */
  void after(long nanos, Runnable task) {
    scheduler.after(nanos, () -> run(task));
  }
}
