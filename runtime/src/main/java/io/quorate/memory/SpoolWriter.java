package io.quorate.memory;

import io.quorate.concurrent.DaemonThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The thread that reads and writes the {@link SpoolQueue}s of a process, in the order of their
 * calls. It ends while it is idle. Thread-safe.
 */
final class SpoolWriter implements Executor {
  private static final int MAX_UNWRITTEN_BYTES = 2 << 20;
  private static final int TASK_BYTES = 128;
  private static final long MAX_WAIT_MILLIS = 1_000;
  private static final long IDLE_SECONDS = 1;

  /** Besides the writes, each queue has at most three tasks here. */
  private final Executor thread = new ThreadPoolExecutor(
      0,
      1,
      IDLE_SECONDS,
      TimeUnit.SECONDS,
      new LinkedBlockingQueue<>(),
      DaemonThreads.named("spool"));

  private final Semaphore free = new Semaphore(MAX_UNWRITTEN_BYTES);

  /** Whether a caller has timed out since the last write. Further callers then do not wait. */
  private volatile boolean stalled;

  /**
   * Queues a write. Blocks while too many bytes are unwritten, and returns false if the disk takes
   * none for a second.
   */
  boolean offer(int bytes, Runnable write) {
    int weight = Math.min(MAX_UNWRITTEN_BYTES, TASK_BYTES + bytes);
    try {
      if (!free.tryAcquire(weight, stalled ? 0 : MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
        stalled = true;
        return false;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    thread.execute(() -> {
      try {
        write.run();
      } finally {
        stalled = false;
        free.release(weight);
      }
    });
    return true;
  }

  @Override
  public void execute(Runnable task) {
    thread.execute(task);
  }
}
