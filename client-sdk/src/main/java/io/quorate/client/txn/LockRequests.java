package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.LockWaitRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends requests about locks of other transactions to regions. Implemented by the client.
 * Thread-safe, never blocks.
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
   * Same, through the store of a lock whose primary key this client may not know. That store also
   * resolves the lock.
   */
  CompletableFuture<PrimaryState> checkAt(
      TransactionId id, KeyRange lock, long pushAbove, long deadlineNanos);

  /** Rolls a live transaction back at its primary. Fails if it is committed. Needs root. */
  CompletableFuture<Void> abort(TransactionId id, long deadlineNanos);

  /** Resolves all locks of a decided transaction in the region of a key. Returns their number. */
  CompletableFuture<Integer> resolveInRegion(
      TransactionId id, PrimaryState state, Bytes key, long deadlineNanos);

  /**
   * A request to reserve ranges of one region, see {@link RangeReserver}.
   *
   * @param ranges in key order, at least one
   * @param written the part of the ranges that the transaction may write
   * @param previous earlier attempt whose reservation passes to this one; empty: none
   * @param ttlMillis duration of the reservation; 0 ends it
   */
  record Reserve(
      List<KeyRange> ranges,
      List<KeyRange> written,
      Bytes self,
      Bytes previous,
      long since,
      long ttlMillis,
      long maxWaitMillis) {
    /** Returns the range from the first key to the last. */
    public KeyRange span() {
      return KeyRange.of(ranges.get(0).start(), ranges.get(ranges.size() - 1).end());
    }

    public LockWaitRequest message() {
      return LockWaitRequest.newBuilder()
          .setRange(Wire.range(span()))
          .setTxnId(self.toByteString())
          .setPatienceMs((int) maxWaitMillis)
          .setOver(ttlMillis == 0)
          .setReservation(LockWaitRequest.Reservation.newBuilder()
              .addAllRanges(ranges.stream().map(Wire::range).toList())
              .setWritten(LockWaitRequest.Reservation.Written.newBuilder()
                  .addAllRanges(written.stream().map(Wire::range).toList()))
              .setSince(since)
              .setTtlMs((int) ttlMillis)
              .setPreviousTxnId(previous.toByteString()))
          .build();
    }
  }

  /** Waits for the reservation of the ranges. */
  CompletableFuture<Waited> reserve(Reserve request, long deadlineNanos);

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
   * @param mode decides which locks and turns are conflicts
   * @param since start revision of the transaction's first run; the oldest waiter is first in the
   *     queue. 0: the waiter takes no lock and only waits until no lock is left
   * @param self transaction whose own locks are ignored; empty: none
   * @param maxWaitMillis maximum time to wait; 0: respond immediately
   */
  record Wait(KeyRange range, LockMode mode, long since, Bytes self, long maxWaitMillis) {}

  /**
   * Result of a wait.
   *
   * @param free whether no lock is left and the waiter is first in the queue
   * @param locks remaining locks of others, if not
   */
  record Waited(boolean free, List<ForeignLock> locks) {}

  /**
   * Waits at the leader of the keys' region. The result is only a hint: the wait may end early or
   * fail.
   */
  CompletableFuture<Waited> await(Wait wait, long deadlineNanos);

  /** Leaves the lock wait queue of a key. A failure does no harm. */
  CompletableFuture<Void> giveBack(Bytes key, Bytes self, long deadlineNanos);

  /** Deletes the record of a committed transaction that has no locks left. */
  CompletableFuture<Void> forget(TransactionId id, long deadlineNanos);

  /**
   * Returns a future that completes after the delay, and fails when the client is closed. It may be
   * cancelled.
   */
  CompletableFuture<Void> pause(long nanos);

  /** Like {@link #resolve}, but completes only when no key of a deleted range remains. */
  default CompletableFuture<Integer> resolveAll(
      TransactionId id, PrimaryState state, List<KeyRange> ranges, long deadlineNanos) {
    return resolve(id, state, ranges, deadlineNanos);
  }
}
