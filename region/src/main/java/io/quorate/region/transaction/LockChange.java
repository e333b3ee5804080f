package io.quorate.region.transaction;

import io.quorate.model.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * One change of a region's locks and transaction records. Written together with the mutations of
 * the same command.
 */
public sealed interface LockChange {
  static Write held(WriteLock lock) {
    return new Write(lock.id(), lock);
  }

  static Write released(WriteLock lock) {
    return new Write(lock.id(), null);
  }

  /** Change of a write lock; null if it was released. */
  record Write(TxnKey id, @Nullable WriteLock now) implements LockChange {
    public Bytes key() {
      return id.key();
    }
  }

  /**
   * Change of a read lock.
   *
   * @param held whether the lock is held; false if it was released
   */
  record Read(ReadLock lock, boolean held) implements LockChange {}

  /** Change of the record of a transaction under a key; null if it was deleted. */
  record Decision(Bytes key, TxnId txn, @Nullable TxnRecord now) implements LockChange {}

  /** Refuses prewrites of all transactions that started at or before this revision. */
  record MinStart(long now) implements LockChange {}
}
