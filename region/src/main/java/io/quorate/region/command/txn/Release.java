package io.quorate.region.command.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.RegionView;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.Version;
import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.ReadLock;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Collects the locks that one command releases, and the versions that replace them. Not
 * thread-safe. Used once.
 */
final class Release {
  private final RegionView view;
  private final List<Mutation> mutations = new ArrayList<>();
  private final List<LeaseChange> leases = new ArrayList<>(0);
  private final List<LockChange> changes = new ArrayList<>();
  private boolean more;
  private final Set<Bytes> taken = new HashSet<>();
  private final Set<ReadLock> released = new HashSet<>();
  private final Map<Bytes, SharedUpdates> shared = new HashMap<>();

  /** The versions that shared updates have written, which the view does not show yet. */
  private final Map<Bytes, Version> updated = new HashMap<>();

  private long committedUpdate;

  Release(RegionView view) {
    this.view = view;
  }

  /**
   * Writes what the transaction has locked in the ranges, and releases the locks.
   *
   * @param deciding primary key if this command decides the transaction; no other command may
   *     release that lock
   */
  void commit(TxnId txn, long revision, List<KeyRange> ranges, @Nullable Bytes deciding) {
    List<WriteLock> locks = new ArrayList<>(writes(txn, ranges, deciding));
    locks.sort(Comparator.comparingInt(lock -> lock.intent().sub()));
    for (WriteLock lock : locks) {
      if (lock.isRange() && revision >= lock.minCommit()) {
        deleteSome(
            lock, lock.isCommittedDeletion() ? lock.minCommit() : revision, RangeLocks.STEP_KEYS);
        continue;
      }
      // A repeated prewrite may have created this lock after the transaction was complete. Its
      // least commit revision is then above the commit revision, and nothing must be written.
      if (revision >= lock.minCommit()) {
        Version newest = view.head(lock.key());
        if (newest.modRevision() >= revision) {
          throw new IllegalStateException(
              "key " + lock.key() + " was written at " + newest.modRevision()
                  + " although it was locked with minimum commit revision " + lock.minCommit());
        }
        write(lock.key(), lock.intent(), newest, revision);
      }
      changes.add(LockChange.released(lock));
    }
    resolveShared(txn, ranges, lock -> commitShared(lock, revision));
    releaseReads(txn, ranges);
  }

  /** The lock of a repeated prewrite writes nothing, as above. */
  private Optional<WriteLock> commitShared(WriteLock lock, long revision) {
    if (revision < lock.minCommit()) {
      return Optional.empty();
    }
    committedUpdate = Math.max(committedUpdate, revision);
    return Optional.of(lock.committedAt(revision));
  }

  /** Replaces or releases the transaction's shared locks, and writes what they have held back. */
  private void resolveShared(
      TxnId txn, List<KeyRange> ranges, Function<WriteLock, Optional<WriteLock>> resolution) {
    for (KeyRange range : ranges) {
      for (WriteLock stored : view.locks().writesOf(txn, range)) {
        if (stored.isShared()) {
          SharedUpdates updates =
              shared.computeIfAbsent(stored.key(), key -> new SharedUpdates(view, key));
          updates
              .takeUndecided(txn)
              .ifPresent(lock -> replace(updates, lock, resolution.apply(lock)));
        }
      }
    }
  }

  private void replace(SharedUpdates updates, WriteLock before, Optional<WriteLock> now) {
    now.ifPresent(updates::put);
    List<WriteLock> writable = updates.takeWritable();
    if (now.filter(writable::contains).isEmpty()) {
      changes.add(new LockChange.Write(before.id(), now.orElse(null)));
    }
    for (WriteLock lock : writable) {
      Version newest = updated.computeIfAbsent(lock.key(), view::newest);
      // Only a coordinator that breaks the protocol names the revision of another transaction.
      if (lock.minCommit() > newest.modRevision()) {
        write(lock.key(), SharedUpdates.intent(lock, newest), newest, lock.minCommit());
        updated.put(lock.key(), mutations.getLast().version());
      }
      changes.add(LockChange.released(lock));
    }
  }

  /**
   * Returns the greatest revision at which a shared update was committed; 0 for none. The region's
   * revision must reach it at once, although a later command may write the version.
   */
  long committedUpdate() {
    return committedUpdate;
  }

  /** Writes the tombstones of the first keys under a range lock, and moves the lock behind them. */
  void deleteSome(WriteLock lock, long revision, int maxKeys) {
    RangeLocks.Step step = RangeLocks.next(view, lock, revision, maxKeys);
    int sub = lock.intent().sub();
    for (KeyVersion live : step.keys()) {
      write(
          live.key(), new WriteLock.Intent(sub++, true, 0, Bytes.EMPTY), live.version(), revision);
    }

    step.rest().ifPresent(rest -> changes.add(LockChange.held(rest)));
    changes.add(LockChange.released(lock));
    more |= step.rest().isPresent();
  }

  /** Returns whether keys of a deleted range remain. */
  boolean hasMore() {
    return more;
  }

  void write(Bytes key, WriteLock.Intent intent, Version newest, long revision) {
    if (intent.delete() && !newest.isLive()) {
      return;
    }
    Version version = intent.delete()
        ? Version.tombstone(revision, intent.sub())
        : Version.over(newest, revision, intent.sub(), intent.lease(), intent.value())
            .withTtl(intent.ttlMillis());
    mutations.add(new Mutation(key, version));
    boolean timeContinues = intent.keepDeadline()
        && version.ttlMillis() > 0
        && version.ttlMillis() == newest.ttlMillis();
    if (!timeContinues) {
      LeaseChange.addMoves(key, newest, version, leases);
    }
  }

  /** Releases the transaction's locks in the ranges without its writes. */
  void rollBack(TxnId txn, List<KeyRange> ranges, @Nullable Bytes deciding) {
    for (WriteLock lock : writes(txn, ranges, deciding)) {
      if (!lock.isCommittedDeletion()) {
        changes.add(LockChange.released(lock));
      }
    }
    resolveShared(txn, ranges, _ -> Optional.empty());
    releaseReads(txn, ranges);
  }

  /** Raises the least commit revision of the transaction's locks in the ranges. */
  void push(TxnId txn, long minCommit, List<KeyRange> ranges) {
    for (WriteLock lock : writes(txn, ranges, null)) {
      if (lock.minCommit() < minCommit) {
        changes.add(LockChange.held(lock.pushed(minCommit)));
      }
    }
    resolveShared(txn, ranges, lock -> Optional.of(lock.pushed(minCommit)));
  }

  void add(LockChange change) {
    changes.add(change);
  }

  /** Returns the transaction's exclusive write locks in the ranges, each once. */
  private List<WriteLock> writes(TxnId txn, List<KeyRange> ranges, @Nullable Bytes deciding) {
    List<WriteLock> found = new ArrayList<>();
    for (KeyRange range : ranges) {
      for (WriteLock lock : view.locks().writesOf(txn, range)) {
        boolean free = !lock.isPrimary() || lock.key().equals(deciding);
        if (free && !lock.isShared() && taken.add(lock.key())) {
          found.add(lock);
        }
      }
    }
    return found;
  }

  private void releaseReads(TxnId txn, List<KeyRange> ranges) {
    for (KeyRange range : ranges) {
      for (ReadLock lock : view.locks().readsOf(txn, range)) {
        if (released.add(lock)) {
          changes.add(new LockChange.Read(lock, false));
        }
      }
    }
  }

  ApplyResult result(Outcome outcome) {
    return new ApplyResult(mutations, leases, changes, outcome);
  }

  List<Mutation> mutations() {
    return mutations;
  }

  List<LeaseChange> leases() {
    return leases;
  }

  List<LockChange> changes() {
    return changes;
  }

  /** Returns the number of released locks. */
  int count() {
    int count = 0;
    for (LockChange change : changes) {
      boolean written = change instanceof LockChange.Write write && write.now() == null;
      boolean read = change instanceof LockChange.Read lock && !lock.held();
      count += written || read ? 1 : 0;
    }
    return count;
  }
}
