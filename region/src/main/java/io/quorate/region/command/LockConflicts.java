package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.transaction.Lock;
import io.quorate.region.transaction.LockView;
import io.quorate.region.transaction.ReadLock;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the locks and newer writes that block a command or a read. Stateless. */
public final class LockConflicts {
  /** Maximum number of locks that one refusal names. */
  public static final int MAX_NAMED = 64;

  /**
   * Maximum number of live keys that a prewrite checks in the read ranges of a transaction, in rule
   * versions 1 to 5.
   */
  private static final int MAX_CHECKED_KEYS = 100_000;

  private LockConflicts() {}

  /** Returns a refusal if locks block a command that belongs to no transaction. */
  public static Optional<Refusal> of(LockView locks, Operation operation) {
    List<Lock> conflict = new ArrayList<>(0);
    operation.addTouched(range -> addWrites(locks, range, null, conflict));
    operation.addWritten(range -> addReads(locks, range, null, conflict));
    return locked(conflict);
  }

  /**
   * Returns a refusal if locks block a read.
   *
   * @param past transactions whose locks do not block the read
   */
  public static Optional<Refusal> ofRead(
      LockView locks, List<KeyRange> ranges, long revision, List<TxnId> past) {
    return ofRead(locks, ranges, revision, past, lock -> false);
  }

  /**
   * Same, for a reader that applies some committed deletions of ranges itself. No other reader may
   * pass those.
   *
   * @param applied returns whether the reader applies the lock
   */
  public static Optional<Refusal> ofRead(
      LockView locks,
      List<KeyRange> ranges,
      long revision,
      List<TxnId> past,
      Predicate<WriteLock> applied) {
    List<Lock> conflict = new ArrayList<>(0);
    for (KeyRange range : ranges) {
      List<WriteLock> met = locks.writes(
          range,
          MAX_NAMED,
          lock -> lock.minCommit() <= revision
              && (lock.isCommittedDeletion()
                  ? !applied.test(lock)
                  : lock.isCommittedUpdate() || !past.contains(lock.txn())));
      if (!met.isEmpty()) {
        conflict.addAll(undecided(locks, met, revision));
      }
    }
    return locked(conflict);
  }

  /** Replaces committed updates by the shared locks for which they wait. No read passes those. */
  private static List<WriteLock> undecided(LockView locks, List<WriteLock> met, long revision) {
    Stream<WriteLock> awaited = met.stream()
        .filter(WriteLock::isCommittedUpdate)
        .map(WriteLock::range)
        .distinct()
        .flatMap(key -> locks
            .writes(
                key, MAX_NAMED, lock -> !lock.isCommittedUpdate() && lock.minCommit() <= revision)
            .stream());
    List<WriteLock> named = Stream.concat(
            met.stream().filter(lock -> !lock.isCommittedUpdate()), awaited)
        .toList();
    // The locks may have changed since they were met.
    return named.isEmpty() ? met : named;
  }

  /**
   * Returns a refusal if locks block the deletion of the keys of a revoked lease: locks on these
   * keys, and locks that would put another key under the lease.
   */
  public static Optional<Refusal> ofLeaseDeletion(
      LockView locks, KeyRange region, long lease, List<Bytes> keys) {
    List<Lock> conflict = new ArrayList<>(0);
    for (WriteLock lock : locks.writes(region, Integer.MAX_VALUE)) {
      if (!lock.intent().delete() && lock.intent().lease() == lease) {
        conflict.add(lock);
      }
    }
    for (Bytes key : keys) {
      addWrites(locks, KeyRange.single(key), null, conflict);
      addReads(locks, KeyRange.single(key), null, conflict);
    }
    return locked(conflict);
  }

  /** Returns whether a transaction other than the given one has a lock on the key. */
  public static boolean isLocked(LockView locks, Bytes key, @Nullable TxnId except) {
    List<Lock> conflict = new ArrayList<>(0);
    addWrites(locks, KeyRange.single(key), except, conflict);
    addReads(locks, KeyRange.single(key), except, conflict);
    return !conflict.isEmpty();
  }

  private static Optional<Refusal> locked(List<Lock> conflict) {
    return conflict.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Refusal.locked(conflict.stream().distinct().limit(MAX_NAMED).toList()));
  }

  private static void addWrites(
      LockView locks, KeyRange range, @Nullable TxnId own, List<Lock> to) {
    for (WriteLock lock : locks.writes(range, MAX_NAMED + 1)) {
      if (own == null || !lock.txn().equals(own)) {
        to.add(lock);
      }
    }
  }

  private static void addReads(LockView locks, KeyRange range, @Nullable TxnId own, List<Lock> to) {
    if (range.isEmpty()) {
      return;
    }
    for (ReadLock lock : locks.reads(range)) {
      if (own == null || !lock.txn().equals(own)) {
        to.add(lock);
      }
    }
  }

  /**
   * Returns a refusal if a transaction cannot lock what it has read and will write: because of
   * locks of other transactions, or writes after its start revision.
   *
   * @param shared written keys whose write locks are no conflicts
   */
  public static Optional<Refusal> ofPrewrite(
      RegionView view, ReadWriteSet what, Set<Bytes> shared, TxnId own, long start) {
    LockView locks = view.locks();
    List<Lock> conflict = new ArrayList<>(0);
    if (!locks.isEmpty()) {
      for (ReadWriteSet.Write write : what.writes()) {
        KeyRange keys = write.keys();
        if (!shared.contains(write.key())) {
          addWrites(locks, keys, own, conflict);
        }
        addReads(locks, keys, own, conflict);
      }
      for (KeyRange range : what.reads()) {
        conflict.addAll(
            locks.writes(range, MAX_NAMED - conflict.size(), lock -> !lock.txn().equals(own)));
      }
    }
    // Without a write since the start revision, no key needs to be checked.
    return !conflict.isEmpty() || view.lastRevision() <= start
        ? locked(conflict)
        : conflict(view, what, start);
  }

  private static Optional<Refusal> conflict(RegionView view, ReadWriteSet what, long start) {
    for (ReadWriteSet.Write write : what.writes()) {
      long written = write.intent().blind() ? 0 : view.head(write.key()).modRevision();
      if (written > start) {
        return Optional.of(Refusal.conflict(write.key(), written));
      }
    }
    int maxKeys = view.ruleVersion() < LogCommands.LARGE_READ_RULES
        ? MAX_CHECKED_KEYS
        : Protocol.MAX_KEYS_OF_RANGE;
    int visited = 0;
    for (KeyRange range : what.reads()) {
      if (range.isSingle()) {
        Version newest = view.head(range.start());
        if (newest.modRevision() > start) {
          return Optional.of(Refusal.conflict(range.start(), newest.modRevision()));
        }
        continue;
      }
      try (KeyCursor scan = view.keyCursor(range, VersionSource.NEWEST, false)) {
        while (scan.next()) {
          long written = scan.version().modRevision();
          if (written > start) {
            return Optional.of(Refusal.conflict(scan.key(), written));
          }
          // Count only live keys. Garbage collection may have removed tombstones on some replicas,
          // and all must decide alike.
          if (scan.isLive() && ++visited > maxKeys) {
            return Optional.of(
                Refusal.tooLarge("quorate: a distributed transaction may read at most " + maxKeys
                    + " keys of a region"));
          }
        }
      }
    }
    return Optional.empty();
  }
}
