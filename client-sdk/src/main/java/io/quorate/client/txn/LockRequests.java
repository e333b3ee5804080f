package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends requests about locks of other transactions to regions. Implemented by the client. Thread-safe, never blocks.
 *
 * @hidden
 */
@Internal
public interface LockRequests {
  /**
   * Requests the state of a transaction from its primary's region.
   *
   * @param pushAbove the transaction must commit above this revision; 0: no such requirement
   * @param rollBackAbsent whether to roll the transaction back if its primary has no record of it
   */
  CompletableFuture<PrimaryState> check(
      TransactionId id, long pushAbove, boolean rollBackAbsent, long deadlineNanos);

  /**
   * Resolves the locks of a decided transaction.
   *
   * @param state committed or rolled back
   * @param ranges locked ranges, in any regions
   * @return number of released locks
   */
  CompletableFuture<Integer> resolve(
      TransactionId id, PrimaryState state, List<KeyRange> ranges, long deadlineNanos);

  /**
   * A place in a region's lock wait queue.
   *
   * @param range one key, if {@code since} is above 0
   * @param writes whether the request conflicts with read locks, too, and needs the key exclusively
   * @param since start revision of the transaction's first run; the oldest waiter is first in the queue. 0: the waiter
   *     takes no lock and only waits until no lock is left
   * @param self transaction whose own locks are ignored; empty: none
   * @param patienceMillis maximum time to wait; 0: respond immediately
   */
  record Wait(KeyRange range, boolean writes, long since, Bytes self, long patienceMillis) {}

  /**
   * Result of a wait.
   *
   * @param free whether no lock is left and the waiter is first in the queue
   * @param locks remaining locks of others, if not
   */
  record Waited(boolean free, List<ForeignLock> locks) {}

  /** Waits at the leader of the keys' region. The result is only a hint: the wait may end early or fail. */
  CompletableFuture<Waited> await(Wait wait, long deadlineNanos);

  /** Leaves the lock wait queue of a key. A failure does no harm. */
  CompletableFuture<Void> giveBack(Bytes key, Bytes self, long deadlineNanos);

  /** Deletes the record of a committed transaction that has no locks left. */
  CompletableFuture<Void> forget(TransactionId id, long deadlineNanos);

  /** Returns a future that completes after the delay, and fails when the client is closed. It may be cancelled. */
  CompletableFuture<Void> pause(long nanos);

  /** Like {@link #resolve}, but completes only when no key of a deleted range remains. */
  default CompletableFuture<Integer> resolveAll(
      TransactionId id, PrimaryState state, List<KeyRange> ranges, long deadlineNanos) {
    return resolve(id, state, ranges, deadlineNanos);
  }
}
