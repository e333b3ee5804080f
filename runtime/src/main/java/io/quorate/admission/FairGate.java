package io.quorate.admission;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Starts the requests of a process in the order that a {@link FairQueue} decides. Thread-safe;
 * never blocks.
 *
 * @hidden
 */
@Internal
public final class FairGate {
  private final LongSupplier clock;
  private final Executor afterOneTick;

  @GuardedBy("this")
  private final FairQueue queue;

  /**
   * Only one thread starts waiting requests. This keeps their order, and a start that ends at once
   * does not recurse.
   */
  @GuardedBy("this")
  private boolean starting;

  @GuardedBy("this")
  private boolean tickScheduled;

  public FairGate() {
    this(
        FairQueue.Windows.DEFAULT,
        System::nanoTime,
        CompletableFuture.delayedExecutor(
            FairQueue.TICK_NANOS, TimeUnit.NANOSECONDS, Runnable::run));
  }

  /** @param afterOneTick runs a task after {@link FairQueue#TICK_NANOS} */
  public FairGate(FairQueue.Windows windows, LongSupplier clock, Executor afterOneTick) {
    this.queue = new FairQueue(windows, clock.getAsLong());
    this.clock = clock;
    this.afterOneTick = afterOneTick;
  }

  /** Admits the request if it need not wait. The caller then starts it. */
  public synchronized boolean tryEnter(Ticket ticket) {
    return queue.tryAdmit(ticket, clock.getAsLong());
  }

  /** Adds a request that waits elsewhere to the usage of its tenant. It takes no window. */
  public synchronized void count(Ticket ticket) {
    queue.count(ticket, clock.getAsLong());
  }

  /**
   * Queues the request.
   *
   * @param start runs on any thread when the request is admitted; must neither block nor throw
   */
  public void enqueue(Ticket ticket, Runnable start) {
    synchronized (this) {
      ticket.start = start;
      queue.add(ticket, clock.getAsLong());
    }
    startWaiting();
  }

  /** Ends a request, whether it waits or was admitted. Idempotent. */
  public void leave(Ticket ticket, long responseBytes) {
    synchronized (this) {
      queue.remove(ticket, responseBytes, clock.getAsLong());
      if (queue.waiting() == 0) {
        return;
      }
    }
    startWaiting();
  }

  private void startWaiting() {
    synchronized (this) {
      if (starting) {
        return;
      }
      starting = true;
    }
    while (true) {
      Ticket next;
      synchronized (this) {
        next = queue.poll(clock.getAsLong());
        if (next == null) {
          starting = false;
          scheduleTick();
          return;
        }
      }
      next.start.run();
    }
  }

  @GuardedBy("this")
  private void scheduleTick() {
    if (queue.waiting() > 0 && !tickScheduled) {
      tickScheduled = true;
      afterOneTick.execute(this::tick);
    }
  }

  private void tick() {
    synchronized (this) {
      tickScheduled = false;
    }
    startWaiting();
  }

  /** Returns whether requests of the tenant are waiting. */
  public synchronized boolean hasWaiting(String tenant) {
    return queue.hasWaiting(tenant);
  }

  public synchronized int waiting() {
    return queue.waiting();
  }

  public synchronized FairQueue.Usage usage(String tenant) {
    return queue.usage(tenant, clock.getAsLong());
  }

  /** Returns the tenants that have recently taken most, in descending order. */
  public synchronized List<FairQueue.Usage> top(int limit) {
    return queue.top(limit, clock.getAsLong());
  }
}
