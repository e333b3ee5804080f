package io.quorate.client.txn;

import io.quorate.client.UnavailableException;
import io.quorate.client.txn.CommitStep.Conflict;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Prepares the next run of a transaction after a conflict. It waits in the lock wait queue of every
 * key that had a conflict. If that cannot help, it reserves all its keys. If the key is unknown, it
 * waits for a random time that grows with each attempt, so that conflicting transactions separate.
 * Thread-safe.
 */
/*
 * The queues are entered in key order, each while the places in earlier ones are kept. So there is no circular wait,
 * and a transaction that is first in all queues conflicts only with those that never waited.
 */
record RetryBackoff(
    CommitRequests requests, LockResolver resolver, TransactionLimits limits, KeyLatches latches) {
  /** Maximum number of latches of an attempt. */
  static final int LATCHES_MAX = 16;

  private static final long LATCH_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);
  /**
   * Up to this attempt no delay is needed after a wait in the queues. Queue places are only hints,
   * so a delay follows when they do not help.
   */
  private static final int WITHOUT_PAUSE = 32;

  Attempt first(TransactionAdmission.Ticket ticket) {
    return Attempt.first(requests.newId(), ticket);
  }

  private RangeReserver reserver() {
    return new RangeReserver(requests, resolver, limits.lockTtl().toMillis());
  }

  /** Returns the next attempt when it may start. Fails if there is none. */
  CompletableFuture<Attempt> after(Attempt failed, ConflictException met, long deadlineNanos) {
    leaveQueues(failed);
    Conflict conflict = met.conflict();
    Attempt next = failed.after(met, requests.newId());
    boolean known = !conflict.contended().isEmpty() || !conflict.inTheWay().isEmpty();
    long pause = known && failed.number() <= WITHOUT_PAUSE
        ? 0
        : limits
            .pause()
            .delayMillis(failed.number(), ThreadLocalRandom.current().nextDouble());
    long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    if (failed.number() >= limits.attempts() || pause >= left) {
      Futures.ignore(reserver().release(failed));
      return CompletableFuture.failedFuture(notCommitted(failed, conflict));
    }
    CompletableFuture<Void> ready = pause == 0
        ? CompletableFuture.completedFuture(null)
        : requests.pause(TimeUnit.MILLISECONDS.toNanos(pause));
    return ready
        .thenCompose(done -> next.reserved().isEmpty()
            ? awaitContendedKeys(next, met, deadlineNanos)
            : awaitReservation(failed, next, met, deadlineNanos))
        .thenApply(done -> {
          if (deadlineNanos - System.nanoTime() <= 0) {
            throw notCommitted(failed, conflict);
          }
          return next;
        })
        .whenComplete((attempt, failure) -> {
          if (failure != null) {
            end(next);
          }
        });
  }

  /**
   * Returns the attempt after one whose function has outlasted a reservation. It reserves nothing,
   * since that would only delay others.
   */
  CompletableFuture<Attempt> afterSlow(Attempt failed, ConflictException met, long deadlineNanos) {
    end(failed);
    return failed.number() >= limits.attempts() || deadlineNanos - System.nanoTime() <= 0
        ? CompletableFuture.failedFuture(notCommitted(failed, met.conflict()))
        : CompletableFuture.completedFuture(failed.withoutClaims(requests.newId()));
  }

  private static UnavailableException notCommitted(Attempt failed, Conflict last) {
    return new UnavailableException("not committed: conflicts with other transactions in each of "
        + failed.number() + " attempts; last: " + last.why());
  }

  private CompletableFuture<Void> awaitContendedKeys(
      Attempt next, ConflictException met, long deadlineNanos) {
    List<ForeignLock> deletions = met.conflict().inTheWay().stream()
        .filter(lock -> lock.write() && !lock.range().isSingle())
        .toList();
    CompletableFuture<Void> ready = awaitGone(deletions, deadlineNanos)
        .thenCompose(done -> awaitLatches(next, met, deadlineNanos));
    for (Map.Entry<Bytes, LockMode> key : next.contended().entrySet()) {
      ready = ready.thenCompose(done -> resolver.awaitRelease(
          key.getKey(), key.getValue(), next.since(), next.id(), deadlineNanos));
    }
    return ready;
  }

  /**
   * An attempt with a reservation never waits for a latch, whose holder may wait for the
   * reservation.
   */
  private CompletableFuture<Void> awaitReservation(
      Attempt failed, Attempt next, ConflictException met, long deadlineNanos) {
    return (failed.reserved().isEmpty()
            ? awaitLatches(next, met, deadlineNanos)
            : CompletableFuture.allOf())
        .thenCompose(done -> reserver().reserve(failed, next, deadlineNanos))
        .thenCompose(done -> awaitGone(met.conflict().inTheWay(), deadlineNanos));
  }

  private CompletableFuture<Void> awaitGone(List<ForeignLock> locks, long deadlineNanos) {
    return CompletableFuture.allOf(locks.stream()
        .map(lock -> resolver.awaitGone(lock, deadlineNanos))
        .toArray(CompletableFuture[]::new));
  }

  /**
   * Waits for the other transactions of this client on the keys that the next attempt will probably
   * write.
   */
  private CompletableFuture<Void> awaitLatches(
      Attempt next, ConflictException conflict, long deadlineNanos) {
    Set<Bytes> keys = new HashSet<>(conflict.readAndWritten());
    next.contended().forEach((key, mode) -> {
      if (mode == LockMode.WRITE) {
        keys.add(key);
      }
    });
    CompletableFuture<Void> granted =
        latches.acquire(keys.size() > LATCHES_MAX ? Set.of() : keys, next.id());
    watchHolders(next.id(), granted, deadlineNanos);
    return granted;
  }

  /**
   * Ends the wait for latches at the deadline, or if their holders have not changed for some time.
   */
  private void watchHolders(Bytes attempt, CompletableFuture<Void> granted, long deadlineNanos) {
    if (granted.isDone()) {
      return;
    }
    Set<Bytes> holders = latches.blockers(attempt);
    CompletableFuture<Void> timer =
        requests.pause(Math.min(LATCH_WAIT_NANOS, deadlineNanos - System.nanoTime()));
    Futures.onComplete(timer, (over, failure) -> {
      if (failure != null || deadlineNanos - System.nanoTime() <= 0) {
        latches.cancel(attempt);
      } else if (latches.blockers(attempt).equals(holders)) {
        latches.seize(attempt);
      } else {
        watchHolders(attempt, granted, deadlineNanos);
      }
    });
    Futures.ignore(granted.thenRun(() -> timer.cancel(false)));
  }

  /** Releases everything of an attempt that has written nothing, and after which none follows. */
  void end(Attempt attempt) {
    Futures.ignore(reserver().release(attempt));
    leaveQueues(attempt);
  }

  /** Releases everything of a committed attempt. Its locks have ended its turns. */
  void onCommitted(Attempt attempt) {
    Futures.ignore(reserver().release(attempt));
    latches.release(attempt.id());
    attempt.ticket().release();
  }

  private void leaveQueues(Attempt attempt) {
    giveBack(attempt, attempt.contended().keySet());
    latches.release(attempt.id());
    attempt.ticket().release();
  }

  /** Leaves the lock wait queues of these keys. */
  void giveBack(Attempt attempt, Collection<Bytes> keys) {
    keys.forEach(key -> resolver.giveBack(key, attempt.id()));
  }
}
