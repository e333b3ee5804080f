package io.quorate.concurrent;

import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops components, and executors with their running tasks. A task that outlives its owner may use
 * a closed RocksDB, which crashes the JVM. An interrupt of the caller does not end the wait, and is
 * kept.
 */
public final class Termination {
  private static final Logger LOG = LoggerFactory.getLogger(Termination.class);

  private Termination() {}

  /** Closes and removes all components, the first one first. Logs failures, and continues. */
  public static void closeAll(Deque<AutoCloseable> components) {
    while (!components.isEmpty()) {
      AutoCloseable next = components.pop();
      try {
        next.close();
      } catch (Exception e) {
        LOG.error("closing a component failed: component={}", next, e);
      }
    }
  }

  /** Lets the queued tasks run. Returns whether all of them ended within the timeout. */
  public static boolean drain(ExecutorService executor, Duration timeout) {
    executor.shutdown();
    return await(executor, timeout);
  }

  /**
   * Drops the queued tasks and interrupts the running ones. Returns whether they ended within the
   * timeout.
   */
  public static boolean interrupt(ExecutorService executor, Duration timeout) {
    executor.shutdownNow();
    return await(executor, timeout);
  }

  private static boolean await(ExecutorService executor, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return executor.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
