package io.quorate.region.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All locks and transaction records of one region, as a copy in memory of those on disk. Owned by
 * the region's state. Written by its apply thread only; reads are thread-safe.
 */
/*
 * A reader must check this table before it reads the data. A lock is removed only after the writes of its transaction
 * are readable and were passed to the watchers. A lock may be visible slightly too long, which costs the reader a
 * request to the primary. It never disappears too early.
 */
public final class LockTable implements LockView {
  private static final Comparator<TxnRecord> RECORDS =
      Comparator.comparing(TxnRecord::key).thenComparing(TxnRecord::txn);
  static final Comparator<TxnRecord> BY_START =
      Comparator.comparingLong(TxnRecord::start).thenComparing(RECORDS);

  /** Estimated heap of a lock with its entries in the table, without keys and value. */
  private static final int LOCK_BYTES = 300;

  /** Empty table for views without a region. Never modified. */
  public static final LockView NOTHING = new LockTable();

  @GuardedBy("this")
  private final LockSet all = new LockSet();

  /** The same locks by transaction, so that releasing them does not visit those of others. */
  @GuardedBy("this")
  private final Map<TxnId, LockSet> byHolder = new HashMap<>();

  @GuardedBy("this")
  private final TreeMap<TxnKey, TxnRecord> commits = new TreeMap<>();

  @GuardedBy("this")
  private final TreeMap<TxnKey, TxnRecord> records = new TreeMap<>();

  @GuardedBy("this")
  private final TreeMap<TxnRecord, TxnRecord> marks = new TreeMap<>(BY_START);
  /** Number of write locks by least commit revision. */
  @GuardedBy("this")
  private final TreeMap<Long, Integer> minCommits = new TreeMap<>();

  private volatile boolean rangeLocks;
  private volatile int locks;
  private volatile long lockBytes;

  @GuardedBy("this")
  private long bytes;

  private volatile int committed;
  private volatile long lowest = Long.MAX_VALUE;
  private volatile long minStart;

  public synchronized void apply(Collection<LockChange> changes) {
    for (LockChange change : changes) {
      if (change instanceof LockChange.Write write) {
        putLock(write.id(), write.now());
      } else if (change instanceof LockChange.Read read) {
        bytes +=
            ((read.held() ? 1 : 0) - (all.contains(read.lock()) ? 1 : 0)) * heapBytes(read.lock());
        all.put(read.lock(), read.held());
        change(read.lock().txn(), own -> own.put(read.lock(), read.held()));
      } else if (change instanceof LockChange.Decision record) {
        put(new TxnKey(record.key(), record.txn()), record.now());
      } else if (change instanceof LockChange.MinStart start) {
        minStart = Math.max(minStart, start.now());
      }
    }
    rangeLocks = all.hasRangeLocks();
    locks = all.size();
    lockBytes = bytes;
    committed = commits.size();
    lowest = minCommits.isEmpty() ? Long.MAX_VALUE : minCommits.firstKey();
  }

  @GuardedBy("this")
  private void putLock(TxnKey id, @Nullable WriteLock now) {
    WriteLock before = all.put(id, now);
    if (before != null) {
      bytes -= heapBytes(before);
      minCommits.merge(before.minCommit(), -1, Integer::sum);
      minCommits.remove(before.minCommit(), 0);
      change(before.txn(), own -> own.put(id, null));
    }
    if (now != null) {
      bytes += heapBytes(now);
      minCommits.merge(now.minCommit(), 1, Integer::sum);
      change(now.txn(), own -> own.put(id, now));
    }
  }

  @GuardedBy("this")
  private void change(TxnId holder, Consumer<LockSet> change) {
    LockSet own = byHolder.computeIfAbsent(holder, none -> new LockSet());
    change.accept(own);
    if (own.size() == 0) {
      byHolder.remove(holder);
    }
  }

  @GuardedBy("this")
  private void put(TxnKey place, @Nullable TxnRecord now) {
    TxnRecord before = now == null ? records.remove(place) : records.put(place, now);
    if (before != null) {
      marks.remove(before);
      commits.remove(place);
    }
    if (now != null && now.isCommitted()) {
      commits.put(place, now);
    } else if (now != null) {
      marks.put(now, now);
    }
  }

  @Override
  public boolean isEmpty() {
    return locks == 0;
  }

  /** Returns the number of locks. */
  public int size() {
    return locks;
  }

  /** Estimates the heap of the locks. */
  public long heapBytes() {
    return lockBytes;
  }

  private static long heapBytes(Lock lock) {
    // Locks share the primary key of their transaction. A long one is not small beside its locks.
    int primary =
        Math.max(0, lock.lockHolder().primary().length() - lock.range().start().length());
    return LOCK_BYTES
        + primary
        + (lock instanceof WriteLock write
            ? (long) write.key().length()
                + write.intent().value().length()
                + Ranges.weight(write.spans())
            : Ranges.weight(List.of(lock.range())));
  }

  /** Returns the oldest transaction with locks. */
  synchronized Optional<LockHolder> oldest() {
    return byHolder.values().stream().map(own -> own.any().lockHolder()).min(LockHolder.BY_AGE);
  }

  /** Returns the number of transaction records. */
  public synchronized int recordCount() {
    return records.size();
  }

  /**
   * Returns the lowest least commit revision of all write locks; {@code Long.MAX_VALUE} if there
   * are none.
   */
  public long lowestCommit() {
    return lowest;
  }

  /**
   * Returns the lowest least commit revision of the write locks in the range;
   * {@code Long.MAX_VALUE} if there are none.
   */
  public long lowestCommit(KeyRange range) {
    return lowestCommit(range, _ -> true);
  }

  /** Like {@link #lowestCommit(KeyRange)}, without the locks that can only delete keys any more. */
  public long lowestPutCommit(KeyRange range) {
    return lowestCommit(range, lock -> !lock.isCommittedDeletion());
  }

  private synchronized long lowestCommit(KeyRange range, Predicate<WriteLock> relevant) {
    long least = Long.MAX_VALUE;
    for (WriteLock lock : all.writes(range)) {
      least = relevant.test(lock) ? Math.min(least, lock.minCommit()) : least;
      if (least == lowest) {
        break;
      }
    }
    return least;
  }

  /** Returns whether a transaction has locked a range for its deletion. */
  public boolean hasRangeLocks() {
    return rangeLocks;
  }

  @Override
  public synchronized @Nullable WriteLock write(Bytes key) {
    return all.write(key);
  }

  @Override
  public List<WriteLock> writes(KeyRange range, int limit) {
    return writes(range, limit, lock -> true);
  }

  @Override
  public synchronized List<WriteLock> writes(
      KeyRange range, int limit, Predicate<WriteLock> wanted) {
    List<WriteLock> found = new ArrayList<>();
    for (WriteLock lock : all.writes(range)) {
      if (found.size() >= limit) {
        break;
      }
      if (wanted.test(lock)) {
        found.add(lock);
      }
    }
    return found;
  }

  @Override
  public synchronized List<ReadLock> reads(KeyRange range) {
    return all.reads(range);
  }

  @Override
  public synchronized List<WriteLock> writesOf(TxnId txn, KeyRange range) {
    LockSet own = byHolder.get(txn);
    return own == null ? List.of() : List.copyOf(own.writes(range));
  }

  @Override
  public synchronized List<ReadLock> readsOf(TxnId txn, KeyRange range) {
    LockSet own = byHolder.get(txn);
    return own == null ? List.of() : own.reads(range);
  }

  /** Returns the write and read locks of one transaction that overlap the range. */
  public synchronized List<Lock> locksOf(TxnId txn, KeyRange range) {
    List<Lock> found = new ArrayList<>(writesOf(txn, range));
    found.addAll(readsOf(txn, range));
    return found;
  }

  /** Returns all transactions that hold a lock. */
  public synchronized Set<TxnId> holders() {
    return new HashSet<>(byHolder.keySet());
  }

  /** Returns all read locks, ordered by start. */
  public synchronized List<ReadLock> allReads() {
    return all.allReads();
  }

  @Override
  public synchronized @Nullable TxnRecord record(Bytes key, TxnId txn) {
    return records.get(new TxnKey(key, txn));
  }

  /** Returns the records under keys of the range, at most {@code limit}. */
  public synchronized List<TxnRecord> records(KeyRange range, int limit) {
    List<TxnRecord> found = new ArrayList<>();
    for (TxnRecord record : records.tailMap(TxnKey.first(range.start())).values()) {
      if (!range.contains(record.key()) || found.size() >= limit) {
        break;
      }
      found.add(record);
    }
    return found;
  }

  /**
   * Returns whether there are records of committed transactions. Does not block; the result may be
   * slightly outdated.
   */
  public boolean hasCommitted() {
    return committed > 0;
  }

  /** Returns records of committed transactions, at most {@code limit}. */
  public synchronized List<TxnRecord> committed(int limit) {
    return commits.values().stream().limit(limit).toList();
  }

  @Override
  public long minStart() {
    return minStart;
  }

  @Override
  public synchronized int marks() {
    return marks.size();
  }

  @Override
  public synchronized @Nullable TxnRecord oldestMark() {
    return marks.isEmpty() ? null : marks.firstKey();
  }

  /** Returns the oldest rollback records, ordered by start revision. */
  public synchronized List<TxnRecord> oldestMarks(int limit) {
    return marks.keySet().stream().limit(limit).toList();
  }

  /** Returns the locks and records in a part of the region. Read locks are limited to this part. */
  public synchronized List<LockChange> part(KeyRange range) {
    List<LockChange> part = new ArrayList<>();
    all.writes(range).forEach(lock -> part.add(LockChange.held(lock)));
    for (ReadLock lock : reads(range)) {
      part.add(new LockChange.Read(
          new ReadLock(lock.range().intersect(range), lock.lockHolder()), true));
    }
    for (TxnRecord record : records(range, Integer.MAX_VALUE)) {
      part.add(new LockChange.Decision(record.key(), record.txn(), record));
    }
    part.add(new LockChange.MinStart(minStart));
    return part;
  }

  /** Creates a table from the changes of one region, or of two merged ones. */
  public static LockTable of(List<LockChange> changes) {
    LockTable created = new LockTable();
    created.apply(changes);
    return created;
  }
}
