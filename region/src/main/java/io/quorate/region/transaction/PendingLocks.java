package io.quorate.region.transaction;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Shows changes that are not written yet on top of the stored locks and records. Not thread-safe.
 */
public final class PendingLocks implements LockView {
  private final LockTable stored;
  private final List<LockChange> changes = new ArrayList<>(0);
  /** The locks that the changes have set. */
  private final LockTable added = new LockTable();
  /** Stored write locks that were replaced or released. */
  private final Set<TxnKey> changedWrites = new HashSet<>();
  /** Read locks that were set or released. */
  private final LockSet changedReads = new LockSet();

  private final TreeMap<TxnKey, Optional<TxnRecord>> records = new TreeMap<>();

  private int newMarks;
  private long minStart;

  public PendingLocks(LockTable stored) {
    this.stored = stored;
  }

  public void add(LockChange change) {
    changes.add(change);
    if (change instanceof LockChange.Write write) {
      changedWrites.add(write.id());
      added.apply(List.of(change));
    } else if (change instanceof LockChange.Read read) {
      changedReads.put(read.lock(), true);
      added.apply(List.of(change));
    } else if (change instanceof LockChange.Decision record) {
      TxnRecord before = record(record.key(), record.txn());
      newMarks += (isMark(record.now()) ? 1 : 0) - (isMark(before) ? 1 : 0);
      records.put(new TxnKey(record.key(), record.txn()), Optional.ofNullable(record.now()));
    } else if (change instanceof LockChange.MinStart start) {
      minStart = Math.max(minStart, start.now());
    }
  }

  private static boolean isMark(@Nullable TxnRecord record) {
    return record != null && !record.isCommitted();
  }

  /** Returns all changes in the order in which they were added. */
  public List<LockChange> changes() {
    return changes;
  }

  @Override
  public boolean isEmpty() {
    return changes.isEmpty() && stored.isEmpty();
  }

  @Override
  public @Nullable WriteLock write(Bytes key) {
    WriteLock pending = added.write(key);
    if (pending != null) {
      return pending;
    }
    WriteLock lock = stored.write(key);
    return lock == null || isUnchanged(lock)
        ? lock
        : writes(KeyRange.single(key), 1).stream().findFirst().orElse(null);
  }

  private boolean isUnchanged(WriteLock lock) {
    return !changedWrites.contains(lock.id());
  }

  @Override
  public List<WriteLock> writes(KeyRange range, int limit) {
    return writes(range, limit, lock -> true);
  }

  @Override
  public List<WriteLock> writes(KeyRange range, int limit, Predicate<WriteLock> wanted) {
    return merged(
        stored.writes(range, limit, wanted.and(this::isUnchanged)),
        added.writes(range, limit, wanted),
        limit);
  }

  @Override
  public List<WriteLock> writesOf(TxnId txn, KeyRange range) {
    return merged(
        stored.writesOf(txn, range).stream().filter(this::isUnchanged).toList(),
        added.writesOf(txn, range),
        Integer.MAX_VALUE);
  }

  private static List<WriteLock> merged(
      List<WriteLock> unchanged, List<WriteLock> pending, int limit) {
    return pending.isEmpty()
        ? unchanged
        : Stream.concat(unchanged.stream(), pending.stream())
            .sorted(Comparator.comparing(WriteLock::id))
            .limit(limit)
            .toList();
  }

  @Override
  public List<ReadLock> reads(KeyRange range) {
    return merged(stored.reads(range), added.reads(range));
  }

  @Override
  public List<ReadLock> readsOf(TxnId txn, KeyRange range) {
    return merged(stored.readsOf(txn, range), added.readsOf(txn, range));
  }

  private List<ReadLock> merged(List<ReadLock> before, List<ReadLock> pending) {
    return changedReads.size() == 0
        ? before
        : Stream.concat(
                before.stream().filter(lock -> !changedReads.contains(lock)), pending.stream())
            .toList();
  }

  @Override
  public @Nullable TxnRecord record(Bytes key, TxnId txn) {
    Optional<TxnRecord> pending = records.get(new TxnKey(key, txn));
    return pending == null ? stored.record(key, txn) : pending.orElse(null);
  }

  @Override
  public long minStart() {
    return Math.max(minStart, stored.minStart());
  }

  @Override
  public int marks() {
    return stored.marks() + newMarks;
  }

  @Override
  public @Nullable TxnRecord oldestMark() {
    TxnRecord oldest = null;
    // At most this many of the stored records have a pending change.
    for (TxnRecord mark : stored.oldestMarks(records.size() + 1)) {
      if (!records.containsKey(new TxnKey(mark.key(), mark.txn()))) {
        oldest = mark;
        break;
      }
    }
    for (Map.Entry<TxnKey, Optional<TxnRecord>> pending : records.entrySet()) {
      TxnRecord mark = pending.getValue().orElse(null);
      if (mark != null
          && isMark(mark)
          && (oldest == null || LockTable.BY_START.compare(mark, oldest) < 0)) {
        oldest = mark;
      }
    }
    return oldest;
  }
}
