package io.quorate.region.command.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.region.command.RegionView;
import io.quorate.region.mvcc.Version;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The shared locks of one key while a command resolves them. Their transactions commit in any
 * order, but the versions must be written in the order of their revisions. So a committed update
 * keeps its lock until no undecided one can commit before it. Not thread-safe.
 */
final class SharedUpdates {
  /** Maximum number of shared locks of a key. Part of the rules of feature level 16. */
  static final int MAX_LOCKS = 1024;

  private static final Comparator<WriteLock> BY_REVISION = Comparator.comparingLong(
          WriteLock::minCommit)
      .thenComparing(WriteLock::isCommittedUpdate)
      .thenComparing(WriteLock::txn);

  private final NavigableSet<WriteLock> ordered = new TreeSet<>(BY_REVISION);
  private final Map<TxnId, WriteLock> byHolder = new HashMap<>();

  SharedUpdates(RegionView view, Bytes key) {
    locksOf(view, key).forEach(this::put);
  }

  private static List<WriteLock> locksOf(RegionView view, Bytes key) {
    return view.locks().writes(KeyRange.single(key), MAX_LOCKS);
  }

  /**
   * Returns whether the write receives a shared lock. An update cannot fail after its commit, so
   * every order of any of the key's updates must have a result.
   */
  static boolean admits(RegionView view, ReadWriteSet.Write write) {
    if (!write.shared()) {
      return false;
    }
    List<WriteLock> others = locksOf(view, write.key());
    OptionalLong stored = new NumberChange(NumberChange.Kind.ADD, 0)
        .applyTo(view.newest(write.key()).liveValue());
    return stored.isPresent()
        && others.size() < MAX_LOCKS
        && others.stream().allMatch(WriteLock::isShared)
        && cannotOverflow(
            stored.getAsLong(),
            Stream.concat(
                    others.stream().map(lock -> lock.shared().orElseThrow().change()),
                    write.update().stream())
                .toList());
  }

  private static boolean cannotOverflow(long stored, List<NumberChange> changes) {
    BigInteger largest = BigInteger.valueOf(stored).abs();
    BigInteger added = BigInteger.ZERO;
    for (NumberChange change : changes) {
      BigInteger operand = BigInteger.valueOf(change.operand()).abs();
      if (change.kind() == NumberChange.Kind.ADD) {
        added = added.add(operand);
      } else {
        largest = largest.max(operand);
      }
    }
    return largest.add(added).bitLength() < Long.SIZE;
  }

  /** Returns what a committed update writes over the newest version. */
  static WriteLock.Intent intent(WriteLock lock, Version newest) {
    long number =
        lock.shared().orElseThrow().change().applyTo(newest.liveValue()).orElseThrow();
    WriteLock.Intent locked = lock.intent();
    return new WriteLock.Intent(
        locked.sub(), false, locked.lease(), NumberChange.format(number), locked.ttlMillis(), true);
  }

  /** Removes and returns the lock of a transaction, unless its update is committed. */
  Optional<WriteLock> takeUndecided(TxnId txn) {
    Optional<WriteLock> found =
        Optional.ofNullable(byHolder.get(txn)).filter(lock -> !lock.isCommittedUpdate());
    found.ifPresent(this::remove);
    return found;
  }

  /** Removes and returns the committed updates that can be written, in their order. */
  List<WriteLock> takeWritable() {
    List<WriteLock> writable = new ArrayList<>();
    while (!ordered.isEmpty() && ordered.first().isCommittedUpdate()) {
      writable.add(ordered.first());
      remove(ordered.first());
    }
    return writable;
  }

  void put(WriteLock lock) {
    ordered.add(lock);
    byHolder.put(lock.txn(), lock);
  }

  private void remove(WriteLock lock) {
    ordered.remove(lock);
    byHolder.remove(lock.txn());
  }
}
