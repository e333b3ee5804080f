package io.quorate.region.transaction;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import java.util.List;

/**
 * Lock on a key that a transaction writes. No other request can write the key, or read it at or above the least commit
 * revision.
 *
 * @param key user key
 * @param lockHolder transaction that holds the lock
 * @param minCommit least commit revision; never decreases
 * @param intent planned write
 * @param spans on the primary key only: all ranges that the transaction locks, in all regions
 */
public record WriteLock(
    Bytes key, LockHolder lockHolder, long minCommit, Intent intent, List<KeyRange> spans)
    implements Lock {
  /**
   * The write that a transaction will apply to a key when it commits.
   *
   * @param sub position among all writes of the transaction
   * @param delete whether the key is deleted; lease and value are ignored then
   * @param ttlMillis time to live; 0 for none
   * @param blind whether the transaction has not read the key, so that writes after its start are no conflicts
   */
  public record Intent(
      int sub, boolean delete, long lease, Bytes value, long ttlMillis, boolean blind) {
    /** Creates the write of a key that must not have changed, without a time to live. */
    public Intent(int sub, boolean delete, long lease, Bytes value) {
      this(sub, delete, lease, value, 0, false);
    }

    /** Returns whether builds below feature level {@link Protocol#KEY_OPERATIONS} can read this intent. */
    boolean isBasic() {
      return ttlMillis == 0 && !blind;
    }
  }

  public WriteLock {
    spans = List.copyOf(spans);
  }

  @Override
  public KeyRange range() {
    return KeyRange.single(key);
  }

  /** Returns whether this is the lock on the primary key, which decides the transaction. */
  public boolean isPrimary() {
    return key.equals(lockHolder.primary());
  }

  public WriteLock pushed(long to) {
    return new WriteLock(key, lockHolder, Math.max(minCommit, to), intent, spans);
  }
}
