package io.quorate.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Disconnects a client that does not read its response while other requests need the memory.
 * Without such requests there is no time limit. Thread-safe; never blocks.
 */
public final class UnreadResponseTimeout implements AutoCloseable {
  /** The time limit is this multiple of the longest wait for memory, */
  private static final int WAITS = 6;

  /** plus this time for each MiB of the response. */
  private static final long NANOS_PER_MIB = TimeUnit.SECONDS.toNanos(1);

  private final BooleanSupplier contended;
  private final Runnable disconnect;

  // Guarded by this.
  @GuardedBy("this")
  private CompletableFuture<Boolean> timer = new CompletableFuture<>();

  @GuardedBy("this")
  private boolean closed;

  private UnreadResponseTimeout(BooleanSupplier contended, Runnable disconnect) {
    this.contended = contended;
    this.disconnect = disconnect;
  }

  /**
   * Starts the timeout when a response was passed to the transport.
   *
   * @param bytes size of the response
   * @param wait longest wait for memory
   * @param contended whether other requests need the memory
   * @param disconnect closes the connection; called at most once, on a timer thread
   */
  public static UnreadResponseTimeout start(
      long bytes, Duration wait, BooleanSupplier contended, Runnable disconnect) {
    UnreadResponseTimeout started = new UnreadResponseTimeout(contended, disconnect);
    started.schedule(wait.toNanos() * WAITS + (bytes >> 20) * NANOS_PER_MIB, wait.toNanos());
    return started;
  }

  private synchronized void schedule(long nanos, long next) {
    if (!closed) {
      timer = new CompletableFuture<>();
      Futures.ignore(timer
          .completeOnTimeout(true, Math.max(1, nanos), TimeUnit.NANOSECONDS)
          .thenAccept(expired -> {
            if (expired) {
              check(next);
            }
          }));
    }
  }

  private void check(long next) {
    if (!contended.getAsBoolean()) {
      schedule(next, next);
      return;
    }
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    disconnect.run();
  }

  /** Stops the timeout: the client has read the response or disconnected. */
  @Override
  public synchronized void close() {
    closed = true;
    // A cancellation would create two stack traces.
    timer.complete(false);
  }
}
