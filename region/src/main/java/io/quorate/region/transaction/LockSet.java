package io.quorate.region.transaction;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Write and read locks, ordered by key. Only shared write locks overlap. Not thread-safe. */
final class LockSet {
  /** Order of read locks. Several transactions may lock the same range. */
  private static final Comparator<ReadLock> READS = Comparator.<ReadLock, Bytes>comparing(
          lock -> lock.range().start())
      .thenComparing(lock -> lock.range().end(), KeyRange::compareEnds)
      .thenComparing(ReadLock::txn);

  private static final LockHolder FIRST_HOLDER = new LockHolder(new TxnId(0, 0), 0, Bytes.EMPTY, 0);

  private final TreeMap<TxnKey, WriteLock> writes = new TreeMap<>();
  private final TreeSet<ReadLock> points = new TreeSet<>(READS);
  private final TreeSet<ReadLock> wide = new TreeSet<>(READS);
  private int rangeLocks;

  int size() {
    return writes.size() + points.size() + wide.size();
  }

  /** Returns one of the locks. The set must not be empty. */
  Lock any() {
    return !writes.isEmpty()
        ? writes.firstEntry().getValue()
        : points.isEmpty() ? wide.first() : points.first();
  }

  boolean hasRangeLocks() {
    return rangeLocks > 0;
  }

  /** Sets or removes a write lock. Returns the previous one. */
  @Nullable
  WriteLock put(TxnKey id, @Nullable WriteLock now) {
    WriteLock before = now == null ? writes.remove(id) : writes.put(id, now);
    rangeLocks +=
        (now != null && now.isRange() ? 1 : 0) - (before != null && before.isRange() ? 1 : 0);
    return before;
  }

  /** Adds or removes a read lock. */
  void put(ReadLock lock, boolean held) {
    Set<ReadLock> all = lock.range().isSingle() ? points : wide;
    if (held) {
      all.add(lock);
    } else {
      all.remove(lock);
    }
  }

  /** Returns whether the transaction of the lock has a read lock on the same range. */
  boolean contains(ReadLock lock) {
    return (lock.range().isSingle() ? points : wide).contains(lock);
  }

  /** Returns the first write lock that covers the key. */
  @Nullable
  WriteLock write(Bytes key) {
    TxnKey first = TxnKey.first(key);
    Map.Entry<TxnKey, WriteLock> from = writes.ceilingEntry(first);
    if (from != null && from.getKey().key().equals(key)) {
      return from.getValue();
    }
    Map.Entry<TxnKey, WriteLock> below = rangeLocks == 0 ? null : writes.lowerEntry(first);
    return below != null && below.getValue().range().contains(key) ? below.getValue() : null;
  }

  /** Returns a view of the write locks that overlap the range, in key order. */
  Collection<WriteLock> writes(KeyRange range) {
    if (range.isEmpty()) {
      return List.of();
    }
    WriteLock first = rangeLocks == 0 ? null : write(range.start());
    TxnKey from = TxnKey.first(first == null ? range.start() : first.key());
    return (range.isUnbounded()
            ? writes.tailMap(from, true)
            : writes.subMap(from, true, TxnKey.first(range.end()), false))
        .values();
  }

  /** Returns the read locks that overlap the range. */
  List<ReadLock> reads(KeyRange range) {
    List<ReadLock> found = new ArrayList<>();
    if (range.isEmpty()) {
      return found;
    }
    // The range of a single key never has an empty end, so this start position skips no lock.
    for (ReadLock lock :
        points.tailSet(new ReadLock(KeyRange.single(range.start()), FIRST_HOLDER), true)) {
      if (!range.contains(lock.range().start())) {
        break;
      }
      found.add(lock);
    }
    for (ReadLock lock : wide) {
      if (!range.isUnbounded() && lock.range().start().compareTo(range.end()) >= 0) {
        break;
      }
      if (lock.range().overlaps(range)) {
        found.add(lock);
      }
    }
    return found;
  }

  /** Returns all read locks, ordered by start. */
  List<ReadLock> allReads() {
    return Stream.concat(points.stream(), wide.stream()).sorted(READS).toList();
  }
}
