package io.quorate.region.transaction;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The locks and transaction records of a region, as commands see them. */
public interface LockView {
  /** Returns whether there are no locks. */
  boolean isEmpty();

  /** Returns the write lock that covers the key; of shared ones, any. */
  @Nullable
  WriteLock write(Bytes key);

  /** Returns the write locks that overlap the range, in key order, at most {@code limit}. */
  List<WriteLock> writes(KeyRange range, int limit);

  /** Same, for the locks that pass the test. */
  default List<WriteLock> writes(KeyRange range, int limit, Predicate<WriteLock> wanted) {
    return writes(range, Integer.MAX_VALUE).stream().filter(wanted).limit(limit).toList();
  }

  /** Returns the read locks that overlap the range, in any order. */
  List<ReadLock> reads(KeyRange range);

  /** Returns the write locks of one transaction that overlap the range, in key order. */
  default List<WriteLock> writesOf(TxnId txn, KeyRange range) {
    return writes(range, Integer.MAX_VALUE, lock -> lock.txn().equals(txn));
  }

  /** Returns the read locks of one transaction that overlap the range, in any order. */
  default List<ReadLock> readsOf(TxnId txn, KeyRange range) {
    return reads(range).stream().filter(lock -> lock.txn().equals(txn)).toList();
  }

  @Nullable
  TxnRecord record(Bytes key, TxnId txn);

  /** Returns the revision up to which started transactions are refused. */
  long minStart();

  /** Returns the number of rollback records. */
  int marks();

  /** Returns the rollback record with the lowest start revision. */
  @Nullable
  TxnRecord oldestMark();

  /**
   * Returns write locks in the range whose transaction may still commit at or below the revision,
   * at most {@code limit}.
   */
  default List<WriteLock> holdingBack(KeyRange range, long revision, int limit) {
    return writes(range, limit, lock -> lock.minCommit() <= revision);
  }
}
