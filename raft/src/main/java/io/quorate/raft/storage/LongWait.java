package io.quorate.raft.storage;

import java.util.concurrent.ForkJoinPool;

/**
 * Runs a call that may block for seconds, and lets the caller's fork-join pool use a spare thread
 * meanwhile. All groups share a few such threads. Without spares, a few splits or snapshots that
 * wait for a flush would stop the heartbeats and writes of all other groups.
 */
final class LongWait implements ForkJoinPool.ManagedBlocker {
  private final Runnable call;

  private LongWait(Runnable call) {
    this.call = call;
  }

  /** Runs the call on this thread, also after an interrupt. */
  static void run(Runnable call) {
    try {
      ForkJoinPool.managedBlock(new LongWait(call));
    } catch (InterruptedException e) {
      // The pool is stopping, and has not run the call.
      Thread.currentThread().interrupt();
      call.run();
    }
  }

  @Override
  public boolean block() {
    call.run();
    return true;
  }

  @Override
  public boolean isReleasable() {
    return false;
  }
}
