package io.quorate.client.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.admission.ConcurrencyLimit;
import io.quorate.admission.QueueLimit;
import io.quorate.client.UnavailableException;
import io.quorate.concurrent.Futures;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the first attempts that a client runs at the same time. Further transactions wait in the
 * order of their arrival, without a start revision and without locks. Later attempts need no
 * admission: they wait for latches or in the queues of their keys. Thread-safe.
 */
final class TransactionAdmission {
  static final int MAX_RUNNING = 256;
  static final int MAX_WAITING = 65_536;

  /** A function that takes longer stops counting, since it may wait for other transactions. */
  private static final long SLOW_FUNCTION_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * A transaction does not start with less than this time left, or half of its timeout if that is
   * less.
   */
  private static final long ENOUGH_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The permission for one attempt to run. */
  final class Ticket {
    private final AtomicBoolean held = new AtomicBoolean(true);
    private volatile @Nullable CompletableFuture<Void> slow;
    private final long timeoutNanos;
    private volatile long startNanos = clock.getAsLong();

    private Ticket(long timeoutNanos) {
      this.timeoutNanos = timeoutNanos;
    }

    void onFunctionStarted() {
      CompletableFuture<Void> timer = pause.apply(SLOW_FUNCTION_NANOS);
      slow = timer;
      Futures.ignore(timer.thenRun(this::release));
    }

    void onFunctionEnded() {
      CompletableFuture<Void> timer = slow;
      if (timer != null) {
        timer.cancel(false);
      }
    }

    /** Idempotent. */
    void release() {
      onFunctionEnded();
      if (held.getAndSet(false)) {
        admitAfter(this);
      }
    }
  }

  private final LongFunction<CompletableFuture<Void>> pause;
  private final LongSupplier clock;

  @GuardedBy("this")
  private final QueueLimit queueLimit = new QueueLimit();

  @GuardedBy("this")
  private final ConcurrencyLimit limit = new ConcurrencyLimit(MAX_RUNNING);

  @GuardedBy("this")
  private final Map<Ticket, CompletableFuture<Ticket>> waiting = new LinkedHashMap<>();

  @GuardedBy("this")
  private int running;

  /**
   * One thread at a time starts waiting transactions, so that those that end immediately cause no
   * recursion.
   */
  @GuardedBy("this")
  private boolean admitting;

  /** @param pause see {@link CommitRequests#pause} */
  TransactionAdmission(LongFunction<CompletableFuture<Void>> pause) {
    this(pause, System::nanoTime);
  }

  TransactionAdmission(LongFunction<CompletableFuture<Void>> pause, LongSupplier clock) {
    this.pause = pause;
    this.clock = clock;
  }

  /**
   * Returns a ticket when the transaction may start. Fails as busy if too many wait, or if too
   * little of its time remains.
   */
  CompletableFuture<Ticket> enter(long timeoutNanos) {
    Ticket ticket = new Ticket(timeoutNanos);
    CompletableFuture<Ticket> admitted = new CompletableFuture<>();
    long since = ticket.startNanos;
    long servedBefore;
    synchronized (this) {
      if (limit.admits(running) && waiting.isEmpty()) {
        running++;
        return CompletableFuture.completedFuture(ticket);
      }
      if (waiting.size() >= MAX_WAITING
          || !queueLimit.admits(waiting.size(), timeoutNanos, since)) {
        return CompletableFuture.failedFuture(
            busy(waiting.size() + " transactions of this client already wait"));
      }
      servedBefore = queueLimit.served();
      waiting.put(ticket, admitted);
    }
    CompletableFuture<Void> timer =
        pause.apply(timeoutNanos - Math.min(ENOUGH_NANOS, timeoutNanos / 2));
    Futures.onComplete(timer, (over, closed) -> {
      if (leave(ticket, servedBefore, since)) {
        admitted.completeExceptionally(
            closed == null
                ? busy("earlier transactions of this client used up its timeout")
                : closed);
      }
    });
    return admitted.thenApply(same -> {
      timer.cancel(false);
      return same;
    });
  }

  private static CompletionException busy(String reason) {
    return Futures.wrapped(new UnavailableException(
        "the transaction was not started: " + reason + "; send fewer at once", /* busy= */ true));
  }

  private synchronized boolean leave(Ticket ticket, long servedBefore, long since) {
    if (waiting.remove(ticket) == null) {
      return false;
    }
    long now = clock.getAsLong();
    queueLimit.onLate(servedBefore, now - since, now);
    return true;
  }

  private void admitAfter(Ticket ended) {
    synchronized (this) {
      running--;
      limit.onEnded(clock.getAsLong() - ended.startNanos, ended.timeoutNanos);
      if (admitting) {
        return;
      }
      admitting = true;
    }
    for (var next = takeNext(); next != null; next = takeNext()) {
      next.getValue().complete(next.getKey());
    }
  }

  private synchronized Map.@Nullable Entry<Ticket, CompletableFuture<Ticket>> takeNext() {
    if (!limit.admits(running) || waiting.isEmpty()) {
      admitting = false;
      return null;
    }
    running++;
    queueLimit.onServed();
    Ticket first = waiting.keySet().iterator().next();
    first.startNanos = clock.getAsLong();
    return Map.entry(first, waiting.remove(first));
  }
}
