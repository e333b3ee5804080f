package io.quorate.region.transaction;

import io.quorate.model.Bytes;
import java.util.Comparator;

/**
 * The transaction that holds a lock.
 *
 * @param txn transaction id
 * @param start start revision, at which the transaction reads
 * @param primary primary key, whose region decides the transaction
 * @param ttlMillis lifetime without a heartbeat in milliseconds, measured by the leader of the
 *     primary key's region
 * @param yielding whether a writer that waits for its read locks in this region has it rolled back
 */
public record LockHolder(TxnId txn, long start, Bytes primary, int ttlMillis, boolean yielding) {
  /**
   * Orders transactions, the oldest first. Those that begin together share their start revision.
   */
  static final Comparator<LockHolder> BY_AGE =
      Comparator.comparingLong(LockHolder::start).thenComparing(LockHolder::txn);

  /** Creates a holder for which writers wait. */
  public LockHolder(TxnId txn, long start, Bytes primary, int ttlMillis) {
    this(txn, start, primary, ttlMillis, false);
  }
}
