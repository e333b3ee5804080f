package io.quorate.store.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.admission.FairGate;
import io.quorate.admission.Ticket;
import io.quorate.proto.Request;
import io.quorate.raft.mailbox.LocalRunQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Passes the requests of one stream through the store's {@link FairGate}, in their order. Owner:
 * {@link ExchangeStream}. Runs on the connection's event loop.
 */
final class StreamAdmission {
  /** Continues a request. Exactly one method is called. */
  interface Next {
    /** Starts the request. Its timeout is reduced by the time it has waited. */
    void start(Request request);

    /** Called for a request that cannot finish any more. */
    void drop();
  }

  private final FairGate gate;
  private final Executor loop;
  private final LongSupplier clock;

  /** Requests that wait in the gate or for the event loop. Later ones must not pass them. */
  private final AtomicInteger deferred = new AtomicInteger();

  private record Deferred(Request request, long since, Next next) {}

  /**
   * Requests that have passed the gate. They start together, so that they share log entries and
   * rounds of reads.
   */
  @GuardedBy("this")
  private List<Deferred> admitted = new ArrayList<>();

  StreamAdmission(FairGate gate, Executor loop, LongSupplier clock) {
    this.clock = clock;
    this.gate = gate;
    this.loop = loop;
  }

  /** Returns whether the request may start now. Otherwise the caller must {@link #defer} it. */
  boolean tryEnter(Ticket ticket) {
    return deferred.get() == 0 && gate.tryEnter(ticket);
  }

  void defer(Ticket ticket, Request request, Next next) {
    Deferred waiting = new Deferred(request, clock.getAsLong(), next);
    deferred.incrementAndGet();
    gate.enqueue(ticket, () -> onAdmitted(waiting));
  }

  /** Runs on any thread. */
  private void onAdmitted(Deferred request) {
    synchronized (this) {
      admitted.add(request);
      if (admitted.size() > 1) {
        return;
      }
    }
    try {
      loop.execute(() -> LocalRunQueue.handle(this::resumeAdmitted));
    } catch (RejectedExecutionException connectionClosed) {
      takeAdmitted().forEach(each -> each.next().drop());
    }
  }

  private synchronized List<Deferred> takeAdmitted() {
    List<Deferred> taken = admitted;
    admitted = new ArrayList<>();
    return taken;
  }

  private void resumeAdmitted() {
    takeAdmitted().forEach(each -> resume(each.request(), each.since(), each.next()));
  }

  private void resume(Request request, long since, Next next) {
    long waited = TimeUnit.NANOSECONDS.toMillis(clock.getAsLong() - since);
    long timeout = Integer.toUnsignedLong(request.getTimeoutMs());
    if (timeout == 0 || waited == 0) {
      next.start(request);
    } else if (waited < timeout - timeout / 8) {
      next.start(request.toBuilder().setTimeoutMs((int) (timeout - waited)).build());
    } else {
      // In a queue that is always full, requests that start at their deadline would all be too
      // late.
      next.drop();
    }
    deferred.decrementAndGet();
  }
}
