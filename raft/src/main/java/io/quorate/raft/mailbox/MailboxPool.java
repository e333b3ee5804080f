package io.quorate.raft.mailbox;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shared threads for mailboxes whose handlers do not block. One thread may run several mailboxes
 * one after the other, also those of another pool, if this saves a wake-up ({@link LocalRunQueue}).
 * Thread-safe.
 *
 * <p>It uses a fork-join pool in FIFO mode. Such a pool passes tasks from a worker to itself
 * without a wake-up and wakes the most recently active worker. An ordinary thread pool would rotate
 * through all its threads.
 */
public final class MailboxPool implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(MailboxPool.class);

  private final ForkJoinPool pool;

  /**
   * @param name prefix of the thread names, followed by a number
   * @param threads 1 or more; started on demand and stopped after a long idle time
   */
  public MailboxPool(String name, int threads) {
    this.pool = forkJoin(name, threads);
  }

  static ForkJoinPool forkJoin(String name, int threads) {
    ForkJoinPool.ForkJoinWorkerThreadFactory factory = pool -> {
      ForkJoinWorkerThread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
      thread.setName(name + thread.getPoolIndex());
      return thread;
    };
    return new ForkJoinPool(
        threads,
        factory,
        (thread, failure) -> LOG.error("mailbox thread task failed: thread={}", thread, failure),
        true);
  }

  @Override
  public void execute(Runnable task) {
    pool.execute(task);
  }

  /** Returns the number of mailboxes and tasks that wait for a thread. */
  public long waiting() {
    return pool.getQueuedTaskCount() + pool.getQueuedSubmissionCount();
  }

  /**
   * Accepts no more tasks and waits for the queued ones. Returns whether all of them ended within
   * the timeout.
   */
  public boolean close(Duration timeout) throws InterruptedException {
    pool.shutdown();
    return pool.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }
}
