package io.quorate.region.transaction;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import java.util.List;
import java.util.Optional;

/**
 * Lock on a key that a transaction writes, or on a range that it deletes. No other request can
 * write the key, or read it at or above the least commit revision.
 *
 * @param key user key; of a range, its start
 * @param lockHolder transaction that holds the lock
 * @param minCommit least commit revision; never decreases
 * @param intent planned write
 * @param spans on the primary key only: all ranges that the transaction locks, in all regions
 * @param shared present if other transactions may lock the key for their updates too. The value of
 *     the intent is then computed when the version is written
 */
public record WriteLock(
    Bytes key,
    LockHolder lockHolder,
    long minCommit,
    Intent intent,
    List<KeyRange> spans,
    Optional<SharedUpdate> shared)
    implements Lock {
  /**
   * A blind update that does not exclude others.
   *
   * @param committed whether it is committed at the lock's least commit revision, and waits for the
   *     updates that may commit before it
   */
  public record SharedUpdate(NumberChange change, boolean committed) {}

  /**
   * The write that a transaction will apply to a key when it commits.
   *
   * @param sub position among all writes of the transaction
   * @param delete whether the key is deleted; lease and value are ignored then
   * @param ttlMillis time to live; 0 for none
   * @param blind whether the transaction has not read the key, so that writes after its start are
   *     no conflicts
   * @param range present if all keys of a range are deleted, at consecutive positions
   * @param keepDeadline whether the time continues if the key already has this time to live
   */
  public record Intent(
      int sub,
      boolean delete,
      long lease,
      Bytes value,
      long ttlMillis,
      boolean blind,
      Optional<DeletedRange> range,
      boolean keepDeadline) {
    /** Creates a write that starts the time to live again. */
    public Intent(
        int sub,
        boolean delete,
        long lease,
        Bytes value,
        long ttlMillis,
        boolean blind,
        Optional<DeletedRange> range) {
      this(sub, delete, lease, value, ttlMillis, blind, range, false);
    }

    /** Creates the write of one key. */
    public Intent(int sub, boolean delete, long lease, Bytes value, long ttlMillis, boolean blind) {
      this(sub, delete, lease, value, ttlMillis, blind, Optional.empty());
    }

    /** Returns the deletion of a range whose first key has the given position. */
    public static Intent deleting(int sub, DeletedRange range) {
      return new Intent(sub, true, 0, Bytes.EMPTY, 0, true, Optional.of(range));
    }

    /** Returns the keys that the intent writes if it belongs to the given key. */
    KeyRange keysFrom(Bytes key) {
      return range.isPresent() ? new KeyRange(key, range.get().end()) : KeyRange.single(key);
    }
    /** Creates the write of a key that must not have changed, without a time to live. */
    public Intent(int sub, boolean delete, long lease, Bytes value) {
      this(sub, delete, lease, value, 0, false);
    }

    /** Returns whether builds below feature level 5 can read this intent. */
    boolean isBasic() {
      return ttlMillis == 0 && !blind;
    }
  }

  /**
   * The end of a range that a transaction deletes.
   *
   * @param end exclusive; empty if there is none
   * @param committed whether the deletion is committed at the lock's least commit revision. The
   *     lock then covers the keys that have no tombstone yet
   */
  public record DeletedRange(Bytes end, boolean committed) {}

  public WriteLock {
    spans = List.copyOf(spans);
  }

  /** Creates an exclusive lock. */
  public WriteLock(
      Bytes key, LockHolder lockHolder, long minCommit, Intent intent, List<KeyRange> spans) {
    this(key, lockHolder, minCommit, intent, spans, Optional.empty());
  }

  public TxnKey id() {
    return isShared() ? new TxnKey(key, txn()) : TxnKey.first(key);
  }

  public boolean isShared() {
    return shared.isPresent();
  }

  public boolean isCommittedUpdate() {
    return shared.isPresent() && shared.get().committed();
  }

  /** Returns this shared lock after the commit of its transaction. */
  public WriteLock committedAt(long revision) {
    return new WriteLock(
        key,
        lockHolder,
        revision,
        intent,
        spans,
        Optional.of(new SharedUpdate(shared.orElseThrow().change(), /* committed= */ true)));
  }

  @Override
  public KeyRange range() {
    return intent.keysFrom(key);
  }

  /** Returns whether the lock covers more than its key. */
  public boolean isRange() {
    return intent.range().isPresent();
  }

  /** Returns whether all keys under this lock count as deleted from {@link #minCommit} on. */
  public boolean isCommittedDeletion() {
    return intent.range().filter(DeletedRange::committed).isPresent();
  }

  /** Returns whether this is the lock on the primary key, which decides the transaction. */
  public boolean isPrimary() {
    return key.equals(lockHolder.primary());
  }

  public WriteLock pushed(long to) {
    return isCommittedDeletion() || isCommittedUpdate()
        ? this
        : new WriteLock(key, lockHolder, Math.max(minCommit, to), intent, spans, shared);
  }
}
