package io.quorate.client.txn;

import io.quorate.api.Api;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.LockInfo;
import io.quorate.proto.LockKind;

/**
 * A lock of another transaction that blocks a request.
 *
 * @param owner transaction that holds the lock
 * @param range locked keys
 * @param write whether it is a write lock; a read lock blocks only writes
 * @param ttlMillis time without a heartbeat after which the owner may be rolled back
 * @param ageMillis time since the leader of the lock's region learned of the lock
 */
@Api
public record ForeignLock(
    TransactionId owner, KeyRange range, boolean write, long ttlMillis, long ageMillis) {
  /** Converts a message from a region. */
  public static ForeignLock of(LockInfo lock) {
    return new ForeignLock(
        new TransactionId(
            Bytes.of(lock.getTxnId()), lock.getStartRevision(), Bytes.of(lock.getPrimary())),
        Wire.range(lock.getRange()),
        lock.getKind() == LockKind.WRITE_LOCK,
        lock.getTtlMs(),
        lock.getAgeMs());
  }

  /**
   * Returns whether the lock is older than its time to live. Its owner may then be rolled back if
   * its primary has no record of it.
   */
  public boolean isOld() {
    return ageMillis >= ttlMillis;
  }
}
