package io.quorate.client.call;

import io.quorate.client.ClientClosedException;
import io.quorate.concurrent.Futures;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the delays and waits of a client and ends them all when the client is closed. Owned by
 * {@link RegionClient}. Thread-safe.
 */
public final class CancellableDelays {
  /** Most delays are cancelled, and a stack trace for each would cost more than its timer. */
  private static final class Delay extends CompletableFuture<Void> {
    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
      return completeExceptionally(new DelayCancelledException()) || isCancelled();
    }
  }

  private static final class DelayCancelledException extends CancellationException {
    private static final long serialVersionUID = 1L;

    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }

  private final ScheduledExecutorService loop;
  private final Map<Long, CompletableFuture<Void>> open = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private volatile boolean closed;

  /** Runs the timers on {@code loop}, which also completes the futures. */
  CancellableDelays(ScheduledExecutorService loop) {
    this.loop = loop;
  }

  /**
   * Returns a future that completes after the delay. It fails with {@link ClientClosedException} if
   * the client is closed, and may be cancelled.
   */
  public CompletableFuture<Void> pause(long nanos) {
    CompletableFuture<Void> over = new Delay();
    long number = numbers.incrementAndGet();
    open.put(number, over);
    try {
      Future<?> timer =
          loop.schedule(() -> over.complete(null), Math.max(0, nanos), TimeUnit.NANOSECONDS);
      Futures.onComplete(over, (done, failure) -> {
        timer.cancel(false);
        open.remove(number);
      });
    } catch (RejectedExecutionException loopHasEnded) {
      open.remove(number);
      over.completeExceptionally(RegionClient.closedNow());
    }
    if (closed) {
      over.completeExceptionally(RegionClient.closedNow());
    }
    return over;
  }

  /**
   * Returns the result of the given future, or {@link ClientClosedException} if the client is
   * closed first.
   */
  public <T> CompletableFuture<T> untilClosed(CompletableFuture<T> future) {
    CompletableFuture<T> result = new CompletableFuture<>();
    CompletableFuture<Void> over = new CompletableFuture<>();
    long number = numbers.incrementAndGet();
    open.put(number, over);
    Futures.onComplete(over, (done, ended) -> {
      open.remove(number);
      if (ended != null) {
        result.completeExceptionally(ended);
      }
    });
    Futures.onComplete(future, (value, failure) -> {
      if (failure == null) {
        result.complete(value);
      } else {
        result.completeExceptionally(failure);
      }
      over.complete(null);
    });
    if (closed) {
      over.completeExceptionally(RegionClient.closedNow());
    }
    return result;
  }

  /** Ends all current delays. Later ones fail immediately. */
  public void close() {
    closed = true;
    open.values().forEach(over -> over.completeExceptionally(RegionClient.closedNow()));
  }
}
