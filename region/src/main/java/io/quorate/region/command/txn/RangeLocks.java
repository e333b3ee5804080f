package io.quorate.region.command.txn;

import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.LockView;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Rules for the locks of deleted ranges. One log entry deletes only some keys, so that a range of
 * any size needs little memory and time in apply. The lock covers the remaining keys until the last
 * entry. Pure.
 */
final class RangeLocks {
  /** Maximum number of keys that one step deletes. Part of the rules of feature level 6. */
  static final int STEP_KEYS = 1024;

  /** Size of the keys after which a step ends. Part of the same rules. */
  private static final int STEP_BYTES = 256 << 10;

  private RangeLocks() {}

  /**
   * One step of a committed deletion.
   *
   * @param keys live keys to delete now, in their order
   * @param rest lock on the remaining keys
   */
  record Step(List<KeyVersion> keys, Optional<WriteLock> rest) {}

  /**
   * Returns the changes for the prewrite of a range in which its transaction already has a lock;
   * empty if it has none. A late copy of an earlier prewrite changes nothing.
   */
  static Optional<List<LockChange>> repeat(LockView locks, TxnId txn, ReadWriteSet.Write write) {
    return locks.writesOf(txn, write.keys()).stream()
        .findFirst()
        .map(lock -> lock.range().equals(write.keys())
                && !lock.isCommittedDeletion()
                && lock.intent().sub() < write.intent().sub()
            ? List.of(LockChange.held(new WriteLock(
                lock.key(), lock.lockHolder(), lock.minCommit(), write.intent(), lock.spans())))
            : List.of());
  }

  /**
   * Returns the lock on a part of a deletion that is committed at the revision. Its first live key
   * has the position {@code sub}.
   */
  static WriteLock part(WriteLock lock, KeyRange keys, int sub, long revision) {
    WriteLock.Intent intent =
        WriteLock.Intent.deleting(sub, new WriteLock.DeletedRange(keys.end(), true));
    return new WriteLock(keys.start(), lock.lockHolder(), revision, intent, List.of());
  }

  /** Returns the next step of a deletion that is committed at the revision. */
  static Step next(VersionSource state, WriteLock lock, long revision, int maxKeys) {
    List<KeyVersion> keys = new ArrayList<>();
    int bytes = 0;
    try (KeyCursor scan =
        state.keyCursor(lock.range(), VersionSource.NEWEST, /* values= */ false)) {
      while (scan.next()) {
        // Only live keys count: garbage collection may have removed tombstones on some replicas.
        if (scan.isLive()) {
          if (keys.size() == maxKeys || bytes >= STEP_BYTES) {
            KeyRange rest = new KeyRange(scan.key(), lock.range().end());
            return new Step(
                keys, Optional.of(part(lock, rest, lock.intent().sub() + keys.size(), revision)));
          }
          KeyVersion live = new KeyVersion(scan.key(), scan.version());
          keys.add(live);
          bytes += live.key().length();
        }
      }
    }
    return new Step(keys, Optional.empty());
  }
}
