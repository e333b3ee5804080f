package io.quorate.region.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All locks and transaction records of one region, as a copy in memory of those on disk. Owned by the region's state.
 * Written by its apply thread only; reads are thread-safe.
 */
/*
 * A reader must check this table before it reads the data. A lock is removed only after the writes of its transaction
 * are readable and were passed to the watchers. A lock may be visible slightly too long, which costs the reader a
 * request to the primary. It never disappears too early.
 */
public final class LockTable implements LockView {
  /** Order of read locks. Several transactions may lock the same range. */
  private static final Comparator<ReadLock> READS = Comparator.<ReadLock, Bytes>comparing(
          lock -> lock.range().start())
      .thenComparing(lock -> lock.range().end(), KeyRange::compareEnds)
      .thenComparing(ReadLock::txn);

  private static final Comparator<TxnRecord> RECORDS =
      Comparator.comparing(TxnRecord::key).thenComparing(TxnRecord::txn);
  static final Comparator<TxnRecord> BY_START =
      Comparator.comparingLong(TxnRecord::start).thenComparing(RECORDS);

  /** Empty table for views without a region. Never modified. */
  public static final LockView NOTHING = new LockTable();

  @GuardedBy("this")
  private final TreeMap<Bytes, WriteLock> writes = new TreeMap<>();

  @GuardedBy("this")
  private final TreeMap<ReadLock, ReadLock> points = new TreeMap<>(READS);

  @GuardedBy("this")
  private final TreeMap<ReadLock, ReadLock> wide = new TreeMap<>(READS);

  @GuardedBy("this")
  private final TreeMap<RecordPlace, TxnRecord> records = new TreeMap<>();

  @GuardedBy("this")
  private final TreeMap<TxnRecord, TxnRecord> marks = new TreeMap<>(BY_START);
  /** Number of write locks by least commit revision. */
  @GuardedBy("this")
  private final TreeMap<Long, Integer> minCommits = new TreeMap<>();

  /** Number of write locks on ranges. Write locks never overlap each other. */
  private volatile int rangeLocks;

  private volatile int locks;
  private volatile int committed;
  private volatile long lowest = Long.MAX_VALUE;
  private volatile long minStart;

  /** Key of a transaction record. */
  record RecordPlace(Bytes key, TxnId txn) implements Comparable<RecordPlace> {
    @Override
    public int compareTo(RecordPlace other) {
      int byKey = key.compareTo(other.key);
      return byKey != 0 ? byKey : txn.compareTo(other.txn);
    }
  }

  public synchronized void apply(Collection<LockChange> changes) {
    for (LockChange change : changes) {
      if (change instanceof LockChange.Write write) {
        put(write.key(), write.now());
      } else if (change instanceof LockChange.Read read) {
        TreeMap<ReadLock, ReadLock> all = read.lock().range().isSingle() ? points : wide;
        if (read.held()) {
          all.put(read.lock(), read.lock());
        } else {
          all.remove(read.lock());
        }
      } else if (change instanceof LockChange.Decision record) {
        put(new RecordPlace(record.key(), record.txn()), record.now());
      } else if (change instanceof LockChange.MinStart start) {
        minStart = Math.max(minStart, start.now());
      }
    }
    locks = writes.size() + points.size() + wide.size();
    committed = records.size() - marks.size();
    lowest = minCommits.isEmpty() ? Long.MAX_VALUE : minCommits.firstKey();
  }

  @GuardedBy("this")
  private void put(Bytes key, @Nullable WriteLock now) {
    WriteLock before = now == null ? writes.remove(key) : writes.put(key, now);
    if (before != null) {
      minCommits.merge(before.minCommit(), -1, Integer::sum);
      minCommits.remove(before.minCommit(), 0);
    }
    rangeLocks = rangeLocks
        + (now != null && now.isRange() ? 1 : 0)
        - (before != null && before.isRange() ? 1 : 0);
    if (now != null) {
      minCommits.merge(now.minCommit(), 1, Integer::sum);
    }
  }

  @GuardedBy("this")
  private void put(RecordPlace place, @Nullable TxnRecord now) {
    TxnRecord before = now == null ? records.remove(place) : records.put(place, now);
    if (before != null) {
      marks.remove(before);
    }
    if (now != null && !now.isCommitted()) {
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

  /** Returns the number of transaction records. */
  public synchronized int recordCount() {
    return records.size();
  }

  /** Returns the lowest least commit revision of all write locks; {@code Long.MAX_VALUE} if there are none. */
  public long lowestCommit() {
    return lowest;
  }

  /**
   * Returns the lowest least commit revision of the write locks in the range; {@code Long.MAX_VALUE} if there are none.
   */
  public synchronized long lowestCommit(KeyRange range) {
    if (writes.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long least = Long.MAX_VALUE;
    for (WriteLock lock : within(range).values()) {
      least = Math.min(least, lock.minCommit());
    }
    return least;
  }

  @GuardedBy("this")
  private Map<Bytes, WriteLock> within(KeyRange range) {
    if (range.isEmpty()) {
      return Map.of();
    }
    WriteLock first = rangeLocks == 0 ? null : write(range.start());
    Bytes from = first == null ? range.start() : first.key();
    return range.isUnbounded()
        ? writes.tailMap(from, true)
        : writes.subMap(from, true, range.end(), false);
  }

  /** Returns whether a transaction has locked a range for its deletion. */
  public boolean hasRangeLocks() {
    return rangeLocks > 0;
  }

  @Override
  public synchronized @Nullable WriteLock write(Bytes key) {
    if (rangeLocks == 0) {
      return writes.get(key);
    }
    Map.Entry<Bytes, WriteLock> below = writes.floorEntry(key);
    return below != null && below.getValue().range().contains(key) ? below.getValue() : null;
  }

  @Override
  public synchronized List<WriteLock> writes(KeyRange range, int limit) {
    List<WriteLock> found = new ArrayList<>();
    for (WriteLock lock : within(range).values()) {
      if (found.size() >= limit) {
        break;
      }
      found.add(lock);
    }
    return found;
  }

  @Override
  public synchronized List<ReadLock> reads(KeyRange range) {
    List<ReadLock> found = new ArrayList<>();
    if (range.isEmpty()) {
      return found;
    }
    ReadLock from = new ReadLock(
        new KeyRange(range.start(), range.start()),
        new LockHolder(new TxnId(0, 0), 0, Bytes.EMPTY, 0));
    // The range of a single key never has an empty end, so this start position skips no lock.
    for (ReadLock lock : points.tailMap(from, true).keySet()) {
      if (!range.contains(lock.range().start())) {
        break;
      }
      found.add(lock);
    }
    for (ReadLock lock : wide.keySet()) {
      if (lock.range().overlaps(range)) {
        found.add(lock);
      }
    }
    return found;
  }

  /** Returns all transactions that hold a lock. */
  public synchronized Set<TxnId> holders() {
    Set<TxnId> holders = new HashSet<>();
    writes.values().forEach(lock -> holders.add(lock.txn()));
    points.keySet().forEach(lock -> holders.add(lock.txn()));
    wide.keySet().forEach(lock -> holders.add(lock.txn()));
    return holders;
  }

  /** Returns all read locks, ordered by start. */
  public synchronized List<ReadLock> allReads() {
    List<ReadLock> all = new ArrayList<>(points.keySet());
    all.addAll(wide.keySet());
    all.sort(READS);
    return all;
  }

  @Override
  public synchronized @Nullable TxnRecord record(Bytes key, TxnId txn) {
    return records.get(new RecordPlace(key, txn));
  }

  /** Returns the records under keys of the range, at most {@code limit}. */
  public synchronized List<TxnRecord> records(KeyRange range, int limit) {
    List<TxnRecord> found = new ArrayList<>();
    for (TxnRecord record : records.values()) {
      if (range.contains(record.key()) && found.size() < limit) {
        found.add(record);
      }
    }
    return found;
  }

  /**
   * Returns whether there are records of committed transactions. Does not block; the result may be slightly outdated.
   */
  public boolean hasCommitted() {
    return committed > 0;
  }

  /** Returns records of committed transactions, at most {@code limit}. */
  public synchronized List<TxnRecord> committed(int limit) {
    return committed == 0
        ? List.of()
        : records.values().stream().filter(TxnRecord::isCommitted).limit(limit).toList();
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
  synchronized List<TxnRecord> oldestMarks(int limit) {
    return marks.keySet().stream().limit(limit).toList();
  }

  /** Returns the locks and records in a part of the region. Read locks are limited to this part. */
  public synchronized List<LockChange> part(KeyRange range) {
    List<LockChange> part = new ArrayList<>();
    within(range).forEach((key, lock) -> part.add(new LockChange.Write(key, lock)));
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
  public static LockTable of(List<LockChange> all) {
    LockTable created = new LockTable();
    created.apply(all);
    return created;
  }
}
