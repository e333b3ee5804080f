package io.quorate.client.txn;

import io.quorate.client.UnavailableException;
import io.quorate.client.txn.CommitStep.Conflict;
import io.quorate.model.Bytes;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Prepares the next run of a transaction after a conflict. It waits in the lock wait queue of every key that had a
 * conflict. If the key is unknown, it waits for a random time that grows with each attempt, so that conflicting
 * transactions separate. Thread-safe.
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
   * Up to this attempt no delay is needed after a wait in the queues. Queue places are only hints, so a delay follows
   * when they do not help.
   */
  private static final int WITHOUT_PAUSE = 32;

  Attempt first() {
    return Attempt.first(requests.newId());
  }

  /** Returns the next attempt when it may start. Fails if there is none. */
  CompletableFuture<Attempt> after(Attempt failed, ConflictException met, long deadlineNanos) {
    end(failed);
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
      return CompletableFuture.failedFuture(
          new UnavailableException("not committed: conflicts with other transactions in each of "
              + failed.number() + " attempts; last: " + conflict.why()));
    }
    CompletableFuture<Void> ready = pause == 0
        ? CompletableFuture.completedFuture(null)
        : requests.pause(TimeUnit.MILLISECONDS.toNanos(pause));
    for (ForeignLock lock : conflict.inTheWay()) {
      if (!lock.range().isSingle()) {
        ready = ready.thenCompose(done -> resolver.awaitGone(lock, deadlineNanos));
      }
    }
    ready = ready.thenCompose(done -> awaitLatches(next, met, deadlineNanos));
    for (Map.Entry<Bytes, Boolean> key : next.contended().entrySet()) {
      ready = ready.thenCompose(done ->
          resolver.awaitTurn(key.getKey(), key.getValue(), next.since(), next.id(), deadlineNanos));
    }
    return ready.thenApply(done -> next).whenComplete((attempt, failure) -> {
      if (failure != null) {
        latches.release(next.id());
      }
    });
  }

  /** Waits for the other transactions of this client on the keys that the next attempt will probably write. */
  private CompletableFuture<Void> awaitLatches(
      Attempt next, ConflictException conflict, long deadlineNanos) {
    Set<Bytes> keys = new HashSet<>(conflict.readAndWritten());
    next.contended().forEach((key, writes) -> {
      if (writes) {
        keys.add(key);
      }
    });
    CompletableFuture<Void> granted =
        latches.acquire(keys.size() > LATCHES_MAX ? Set.of() : keys, next.id());
    if (!granted.isDone()) {
      CompletableFuture<Void> timeout =
          requests.pause(Math.min(LATCH_WAIT_NANOS, deadlineNanos - System.nanoTime()));
      var unused = timeout.whenComplete((over, failure) -> latches.seize(next.id()));
      var unusedToo = granted.thenRun(() -> timeout.cancel(false));
    }
    return granted;
  }

  /** Releases the latches and the places in lock wait queues of an attempt that has written nothing. */
  void end(Attempt attempt) {
    giveBack(attempt, attempt.contended().keySet());
    latches.release(attempt.id());
  }

  /** Leaves the lock wait queues of these keys. */
  void giveBack(Attempt attempt, Collection<Bytes> keys) {
    keys.forEach(key -> resolver.giveBack(key, attempt.id()));
  }
}
