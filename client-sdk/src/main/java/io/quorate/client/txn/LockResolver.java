package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.client.retry.Backoff;
import io.quorate.client.txn.LockRequests.Wait;
import io.quorate.client.txn.LockVerdict.RequestKind;
import io.quorate.client.txn.PrimaryState.Committed;
import io.quorate.client.txn.PrimaryState.RolledBack;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Resolves lock conflicts with other transactions: it requests their state from their primaries,
 * applies the decisions, and waits for live owners. Decides nothing itself. Owned by a client or by
 * a store's loop. Thread-safe, never blocks.
 *
 * @hidden
 */
@Internal
/*
 * Callers share concurrent requests for the state of the same transaction. That is safe, since a decision never
 * changes, and the least commit revision of a live transaction only rises.
 */
public final class LockResolver {
  /** A request that has more lock conflicts than this, one after the other, is delayed. */
  private static final int QUICK_TRIES = 4;

  /**
   * Maximum wait for a lock. After it, the state of the owner is requested again, since the owner
   * may have died.
   */
  static final long TIMEOUT_MILLIS = 200;

  /**
   * A transaction that waits while it holds locks goes first in the queue, since others may wait
   * for its locks.
   */
  private static final long OF_ALL_FIRST = 1;

  /**
   * Timeout of the message that leaves a queue. A queue place expires by itself after that time.
   */
  private static final long GIVE_BACK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The id under which a write waits. A request without an id would pass reservations. */
  private static final Bytes PLAIN_WRITE = Bytes.fromHex("ff".repeat(16));

  private record Query(Bytes id, long pushAbove, boolean rollBackAbsent) {}

  private final LockRequests requests;
  private final Backoff pauses;
  private final Semaphore permits;
  private final Map<Query, CompletableFuture<PrimaryState>> pendingQueries =
      new ConcurrentHashMap<>();

  /**
   * Creates a resolver.
   *
   * @param limits sets the maximum number of transactions to resolve at the same time, and the
   *     delays
   */
  public LockResolver(LockRequests requests, TransactionLimits limits) {
    this.requests = requests;
    this.pauses = limits.pause();
    this.permits = new Semaphore(limits.resolving());
  }

  /** The conflicting locks of one transaction. */
  private record Group(TransactionId owner, List<KeyRange> ranges, List<ForeignLock> locks) {
    boolean isOld() {
      return locks.stream().anyMatch(ForeignLock::isOld);
    }
  }

  private static List<Group> byOwner(List<ForeignLock> locks) {
    Map<Bytes, Group> groups = new LinkedHashMap<>();
    for (ForeignLock lock : locks) {
      Group group = groups.computeIfAbsent(
          lock.owner().id(), id -> new Group(lock.owner(), new ArrayList<>(), new ArrayList<>()));
      group.ranges().add(lock.range());
      group.locks().add(lock);
    }
    return List.copyOf(groups.values());
  }

  /** A group of locks and what to do about them. */
  private record Found(Group group, LockVerdict verdict) {}

  /**
   * Resolves the locks that are older than their time to live. Does not wait. Owners of younger
   * locks are probably live, so their state is requested only after a wait.
   *
   * @return the remaining locks
   */
  public CompletableFuture<List<ForeignLock>> settle(List<ForeignLock> locks, long deadlineNanos) {
    List<ForeignLock> old = locks.stream().filter(ForeignLock::isOld).toList();
    return checkStatus(old, RequestKind.WRITE, 0, deadlineNanos).thenApply(found -> {
      List<ForeignLock> removed = of(found, each -> each == LockVerdict.RESOLVE);
      return locks.stream().filter(lock -> !removed.contains(lock)).toList();
    });
  }

  private static List<ForeignLock> of(List<Found> found, Predicate<LockVerdict> verdict) {
    List<ForeignLock> locks = new ArrayList<>();
    found.stream()
        .filter(each -> verdict.test(each.verdict()))
        .forEach(each -> locks.addAll(each.group().locks()));
    return locks;
  }

  /**
   * Returns a future that completes when the locks that block a write are resolved, or when it is
   * time to retry.
   *
   * @param tries number of earlier attempts, 0 or more
   */
  public CompletableFuture<Void> unblockWrite(
      List<ForeignLock> locks, int tries, long deadlineNanos) {
    return locks.isEmpty()
        ? pause(tries + 1)
        : awaitFree(waitFor(locks.get(0), 0, Bytes.EMPTY), locks, tries, deadlineNanos);
  }

  /**
   * Like {@link #unblockWrite(List, int, long)}. A refusal for a reservation names a key instead of
   * locks. The write is repeated after each wait for that key, which renews its place.
   */
  public CompletableFuture<Void> unblockWrite(Refusal refusal, int tries, long deadlineNanos) {
    if (!refusal.hasConflict()) {
      return unblockWrite(TxnMessages.locks(refusal), tries, deadlineNanos);
    }
    KeyRange key = KeyRange.single(Bytes.of(refusal.getConflict().getKey()));
    return requests
        .await(new Wait(key, LockMode.WRITE, 0, PLAIN_WRITE, TIMEOUT_MILLIS), deadlineNanos)
        .thenAccept(_ -> {})
        .exceptionallyCompose(_ -> pause(tries + 1));
  }

  private static Wait waitFor(ForeignLock lock, long since, Bytes self) {
    return new Wait(
        lock.range(), lock.write() ? LockMode.READ : LockMode.WRITE, since, self, TIMEOUT_MILLIS);
  }

  /**
   * Returns a future that completes when a read can be retried.
   *
   * @param revision revision of the read; with 0 it passes no lock, and waits like a write
   * @param tries number of earlier attempts, 0 or more
   * @return transactions whose locks the read may ignore
   */
  public CompletableFuture<List<Bytes>> unblockRead(
      List<ForeignLock> locks, long revision, int tries, long deadlineNanos) {
    RequestKind requestKind = revision == 0 ? RequestKind.WRITE : RequestKind.READ_AT;
    return checkStatus(locks, requestKind, revision, deadlineNanos)
        .thenCompose(found -> pauseIfWaiting(found, tries)
            .thenApply(over -> found.stream()
                .filter(each -> each.verdict() == LockVerdict.PASS)
                .map(each -> each.group().owner().id())
                .toList()));
  }

  /** Returns a future that completes when the lock is released, or after a limited time. */
  CompletableFuture<Void> awaitGone(ForeignLock lock, long deadlineNanos) {
    return awaitFree(waitFor(lock, 0, Bytes.EMPTY), List.of(lock), 0, deadlineNanos);
  }

  /**
   * Waits in the lock wait queue of a key, for a limited time.
   *
   * @param since start revision of the transaction's first run
   * @param self id of the run that will lock the key
   */
  CompletableFuture<Void> awaitRelease(
      Bytes key, LockMode mode, long since, Bytes self, long deadlineNanos) {
    Wait wait = new Wait(KeyRange.single(key), mode, since, self, TIMEOUT_MILLIS);
    return awaitFree(wait, List.of(), 0, deadlineNanos);
  }

  /**
   * Reserves ranges of one region, or ends their reservation. Returns whether they are reserved. If
   * not, resolves the locks of dead owners first.
   */
  CompletableFuture<Boolean> reserve(LockRequests.Reserve request, long deadlineNanos) {
    return requests
        .reserve(request, deadlineNanos)
        .thenCompose(waited -> checkStatus(waited.locks(), RequestKind.WRITE, 0, deadlineNanos)
            .thenApply(found -> waited.free()));
  }

  /** Leaves the lock wait queue of a key. */
  void giveBack(Bytes key, Bytes self) {
    Futures.ignore(requests.giveBack(key, self, System.nanoTime() + GIVE_BACK_NANOS));
  }

  /** Waits a short time for a lock, on behalf of a transaction that holds other locks. */
  CompletableFuture<Void> awaitWithLocks(
      ForeignLock lock, Bytes self, int tries, long deadlineNanos) {
    return requests
        .await(waitFor(lock, lock.range().isSingle() ? OF_ALL_FIRST : 0, self), deadlineNanos)
        .thenCompose(waited -> waited.free()
            ? CompletableFuture.completedFuture(null)
            : checkStatus(waited.locks(), RequestKind.WRITE, 0, deadlineNanos)
                .thenCompose(found -> pauseIfWaiting(found, tries)))
        .exceptionallyCompose(failure -> pause(tries + 1));
  }

  /**
   * Waits in a queue, and resolves the locks of dead owners between two waits. A failed wait ends
   * with a delay, since the caller retries anyway.
   */
  private CompletableFuture<Void> awaitFree(
      Wait wait, List<ForeignLock> known, int tries, long deadlineNanos) {
    if (deadlineNanos - System.nanoTime() <= 0) {
      return CompletableFuture.completedFuture(null);
    }
    if (known.stream().anyMatch(LockResolver::isDeletion)) {
      return checkStatus(known, RequestKind.WRITE, 0, deadlineNanos)
          .thenCompose(found -> pause(tries + 1));
    }
    List<ForeignLock> old = known.stream().filter(ForeignLock::isOld).toList();
    return checkStatus(old, RequestKind.WRITE, 0, deadlineNanos)
        .thenCompose(checked -> requests.await(wait, deadlineNanos))
        .thenCompose(waited -> waited.free()
            ? CompletableFuture.completedFuture(null)
            : checkStatus(waited.locks(), RequestKind.WRITE, 0, deadlineNanos)
                // Without conflicting locks the waiter is only behind others in the queue, which is
                // ordered by age.
                .thenCompose(found -> found.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : pauseIfWaiting(found, tries))
                .thenCompose(over -> waited.locks().stream().anyMatch(LockResolver::isDeletion)
                    ? CompletableFuture.completedFuture(null)
                    : awaitFree(wait, List.of(), tries + 1, deadlineNanos)))
        .exceptionallyCompose(failure -> pause(tries + 1));
  }

  /**
   * A write need not wait for the end of a range deletion: once that is committed, the region
   * clears the keys that a retry needs.
   */
  private static boolean isDeletion(ForeignLock lock) {
    return lock.write() && !lock.range().isSingle();
  }

  /**
   * Returns the state of a transaction. Rolls it back if its heartbeats have stopped for longer
   * than its time to live.
   */
  public CompletableFuture<TransactionStatus> status(TransactionId id, long deadlineNanos) {
    return requests.check(id, 0, /* rollBackAbsent= */ false, deadlineNanos).thenApply(state -> {
      if (state instanceof Committed committed) {
        return new TransactionStatus.Committed(committed.revision());
      }
      if (state instanceof RolledBack) {
        return new TransactionStatus.RolledBack();
      }
      return state instanceof PrimaryState.Live
          ? new TransactionStatus.Pending()
          : new TransactionStatus.Forgotten();
    });
  }

  /**
   * Resolves an abandoned transaction in all its regions. A live transaction is not changed.
   *
   * @param known ranges of its locks, in addition to those recorded at its primary
   * @param old whether its locks may be rolled back if the primary has neither a lock nor a record
   * @return whether the transaction is resolved
   */
  public CompletableFuture<Boolean> clear(
      TransactionId id, List<KeyRange> known, boolean old, long deadlineNanos) {
    return request(new Query(id.id(), 0, old), id, deadlineNanos).thenCompose(state -> {
      boolean committed = state instanceof Committed;
      if (!committed && !(state instanceof RolledBack)) {
        return CompletableFuture.completedFuture(false);
      }
      List<KeyRange> ranges = new ArrayList<>(state.spans());
      ranges.addAll(known);
      // The record may be deleted only if all spans of the transaction are known. After the
      // resolution of old locks it stays for a slow coordinator, until it is overdue itself.
      boolean all = committed && !state.spans().isEmpty() && !old;
      return requests
          .resolveAll(id, state, ranges, deadlineNanos)
          .thenCompose(released ->
              all ? requests.forget(id, deadlineNanos) : CompletableFuture.completedFuture(null))
          .thenApply(done -> true);
    });
  }

  /** Like {@link #clear}, and first rolls a live transaction back. */
  public CompletableFuture<Boolean> preempt(
      TransactionId id, List<KeyRange> known, long deadlineNanos) {
    // A transaction that has committed meanwhile refuses the rollback, and is resolved as
    // committed.
    return requests
        .abort(id, deadlineNanos)
        .handle((done, failure) -> id)
        .thenCompose(same -> clear(same, known, /* old= */ true, deadlineNanos));
  }

  /**
   * Returns the state of a transaction for a user who has met its locks. If it is decided, resolves
   * all its locks in their region.
   *
   * @param locks of one transaction, at least one
   * @param pushAbove revision of the user's read; 0 for none
   */
  public CompletableFuture<PrimaryState> checkFor(
      List<ForeignLock> locks, long pushAbove, long deadlineNanos) {
    Group group = byOwner(locks).get(0);
    return requests
        .check(group.owner(), pushAbove, group.isOld(), deadlineNanos)
        .thenCompose(state -> state instanceof Committed || state instanceof RolledBack
            ? requests
                .resolveInRegion(group.owner(), state, group.ranges().get(0).start(), deadlineNanos)
                .thenApply(released -> state)
            : CompletableFuture.completedFuture(state));
  }

  private CompletableFuture<List<Found>> checkStatus(
      List<ForeignLock> locks, RequestKind requestKind, long revision, long deadlineNanos) {
    List<CompletableFuture<Found>> all = new ArrayList<>();
    for (Group group : byOwner(locks)) {
      all.add(checkStatus(group, requestKind, revision, deadlineNanos)
          // After a failed request the caller waits and requests the state again.
          .exceptionally(failure -> LockVerdict.WAIT)
          .thenApply(verdict -> new Found(group, verdict)));
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
        .thenApply(done -> all.stream().map(CompletableFuture::join).toList());
  }

  private CompletableFuture<LockVerdict> checkStatus(
      Group group, RequestKind requestKind, long revision, long deadlineNanos) {
    if (!permits.tryAcquire()) {
      return CompletableFuture.completedFuture(LockVerdict.WAIT);
    }
    if (group.owner().primary().isEmpty()) {
      // The store of the lock queries the primary, and resolves the lock if the transaction is
      // decided.
      return requests
          .checkAt(group.owner(), group.ranges().get(0), revision, deadlineNanos)
          .thenApply(state -> LockVerdict.of(state, requestKind, revision))
          .whenComplete((verdict, failure) -> permits.release());
    }
    Query query = new Query(group.owner().id(), revision, group.isOld());
    return request(query, group.owner(), deadlineNanos)
        .thenCompose(primaryState -> {
          LockVerdict verdict = LockVerdict.of(primaryState, requestKind, revision);
          return verdict == LockVerdict.RESOLVE
              ? requests
                  .resolve(group.owner(), primaryState, group.ranges(), deadlineNanos)
                  .thenApply(released -> verdict)
              : CompletableFuture.completedFuture(verdict);
        })
        .whenComplete((verdict, failure) -> permits.release());
  }

  private CompletableFuture<PrimaryState> request(
      Query query, TransactionId owner, long deadlineNanos) {
    CompletableFuture<PrimaryState> own = new CompletableFuture<>();
    CompletableFuture<PrimaryState> others = pendingQueries.putIfAbsent(query, own);
    if (others != null) {
      return others;
    }
    Futures.onComplete(
        requests.check(owner, query.pushAbove(), query.rollBackAbsent(), deadlineNanos),
        (state, failure) -> {
          pendingQueries.remove(query, own);
          if (failure == null) {
            own.complete(state);
          } else {
            own.completeExceptionally(failure);
          }
        });
    return own;
  }

  private CompletableFuture<Void> pauseIfWaiting(List<Found> found, int tries) {
    return found.isEmpty()
            || tries > QUICK_TRIES
            || !of(found, each -> each == LockVerdict.WAIT || each == LockVerdict.CHECK_AGAIN)
                .isEmpty()
        ? pause(tries + 1)
        : CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<Void> pause(int tries) {
    long millis = pauses.delayMillis(tries, ThreadLocalRandom.current().nextDouble());
    return requests.pause(TimeUnit.MILLISECONDS.toNanos(millis));
  }
}
