package io.quorate.raft.storage;

import io.quorate.concurrent.TokenBucket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Keeps replayable writes out of RocksDB's write-ahead log. Thread-safe.
 *
 * <p>Such writes become durable with the next flush, which is atomic over all families. A logged
 * write can become durable before them. If it may depend on them, its writer must call
 * {@link #suspend} or {@link #flushUnlogged} first.
 */
final class WalBypass implements AutoCloseable {
  /** Rate of {@link #flushUnlogged}. More flushes would write many small files. */
  private static final double FLUSHES_PER_SECOND = 0.5;

  private static final int FLUSH_BURST = 4;

  /** Unflushed bytes for whose flush the writers of a suspension may wait. */
  private static final long SMALL_FLUSH_BYTES = 1 << 20;

  /** Flushes beside the writers, after which they wait however much they have written. */
  private static final int MAX_EARLY_FLUSHES = 4;

  private final RocksDB db;
  private final ColumnFamilies families;
  private final long afterBytes;
  private final WriteOptions logged = new WriteOptions();
  private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);

  /** Unlogged writes hold the read lock. The write lock is needed to end the bypass. */
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

  /** Lets concurrent callers of {@link #suspend} share the flushes. */
  private final ReentrantLock suspending = new ReentrantLock();

  /** Lower bound for the sequence number of the newest logged record. */
  private final AtomicLong loggedSequence = new AtomicLong();

  private final AtomicLong bytesSinceSuspension = new AtomicLong();
  private final AtomicLong unloggedBytes = new AtomicLong();
  private final AtomicLong suspensions = new AtomicLong();
  private final TokenBucket flushes = new TokenBucket(FLUSHES_PER_SECOND, FLUSH_BURST);
  private volatile boolean active;

  /** Time by {@link System#nanoTime} before which a suspension does not end. */
  private volatile long suspendedUntil = System.nanoTime();

  /** Set before the first disposable write. These writes take sequence numbers at any time. */
  private volatile boolean hasDisposableWrites;

  /**
   * Creates a suspended bypass.
   *
   * @param families all families that are written
   * @param afterBytes see {@link RaftDatabaseConfig#walBypassAfterBytes}
   */
  WalBypass(RocksDB db, ColumnFamilies families, long afterBytes) {
    this.db = db;
    this.families = families;
    this.afterBytes = afterBytes;
  }

  /** Writes a batch through the log, without a sync. */
  void writeLogged(WriteBatch batch) throws RocksDBException {
    long before = db.getLatestSequenceNumber();
    db.write(logged, batch);
    if (batch.count() > 0) {
      loggedSequence.accumulateAndGet(before + batch.count(), Math::max);
    }
  }

  /**
   * Writes a replayable batch without the log. Returns false if the bypass is suspended: all
   * earlier writes are then flushed or logged, and the caller must log the batch.
   */
  boolean tryWriteUnlogged(WriteBatch batch) throws RocksDBException {
    long bytes = batch.getDataSize();
    lock.readLock().lock();
    try {
      if (!active) {
        if (bytesSinceSuspension.addAndGet(bytes) <= afterBytes
            || System.nanoTime() - suspendedUntil < 0) {
          return false;
        }
        active = true;
      }
      db.write(unlogged, batch);
      unloggedBytes.addAndGet(bytes);
      return true;
    } finally {
      lock.readLock().unlock();
    }
  }

  /**
   * Writes a batch without the log, also during a suspension. No other write may depend on it
   * before a {@link #flush}.
   */
  void writeDisposable(WriteBatch batch) throws RocksDBException {
    hasDisposableWrites = true;
    db.write(unlogged, batch);
    unloggedBytes.addAndGet(batch.getDataSize());
  }

  /**
   * Makes all earlier replayable writes durable with one flush, while later ones continue to bypass
   * the log. Suspends the bypass instead if it is called often. Blocks on disk I/O.
   */
  void flushUnlogged() throws RocksDBException {
    if (active) {
      long now = System.nanoTime();
      if (flushes.available(now) >= 1) {
        flushes.take(1, now);
        flush();
      } else {
        suspend();
      }
    }
  }

  /**
   * Makes all earlier replayable writes durable, and has the next writes logged, so that a series
   * of calls flushes only once. Blocks on disk I/O if the bypass is active.
   */
  void suspend() throws RocksDBException {
    suspend(1, Duration.ZERO);
  }

  /**
   * Like {@link #suspend()}, for a caller that no client waits for. It takes longer and stops the
   * writers more briefly. The suspension lasts at least for the given time.
   */
  void suspendAhead(Duration time) throws RocksDBException {
    suspend(MAX_EARLY_FLUSHES, time);
  }

  private void suspend(int earlyFlushes, Duration time) throws RocksDBException {
    suspending.lock();
    try {
      bytesSinceSuspension.set(0);
      extendSuspension(time);
      if (active) {
        flushBesideWriters(earlyFlushes);
        flushAndEnd(time);
      }
    } finally {
      suspending.unlock();
    }
  }

  private void extendSuspension(Duration time) {
    long until = System.nanoTime() + time.toNanos();
    if (until - suspendedUntil > 0) {
      suspendedUntil = until;
    }
  }

  /** Each flush contains what was written during the one before it. */
  private void flushBesideWriters(int maxFlushes) throws RocksDBException {
    long unflushed = Long.MAX_VALUE;
    for (int i = 0; i < maxFlushes && unflushed > SMALL_FLUSH_BYTES; i++) {
      long before = unloggedBytes.get();
      flush();
      unflushed = unloggedBytes.get() - before;
    }
  }

  private void flushAndEnd(Duration time) throws RocksDBException {
    lock.writeLock().lock();
    try {
      flush();
      extendSuspension(time);
      active = false;
      suspensions.incrementAndGet();
    } finally {
      lock.writeLock().unlock();
    }
  }

  /** Flushes all families. A flush of only some would make parts of unlogged batches durable. */
  void flush() throws RocksDBException {
    families.flush(/* wait= */ true);
  }

  /**
   * Returns the newest value of the key if all writes are logged or flushed, otherwise the newest
   * flushed one.
   */
  byte @Nullable [] getRecoverable(ColumnFamilyHandle family, byte[] key) throws RocksDBException {
    byte[] newest = db.get(family, key);
    if (!active) {
      return newest;
    }
    try (ReadOptions flushed = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER)) {
      return db.get(family, flushed, key);
    }
  }

  /** Returns a sequence number that a restart reaches if the log is synced after this call. */
  long recoverableSequence() {
    // In this order: each flag is set before its first write takes a number.
    long latest = db.getLatestSequenceNumber();
    return active || hasDisposableWrites ? loggedSequence.get() : latest;
  }

  /** Returns the size of all unlogged writes since the start. */
  long unloggedBytes() {
    return unloggedBytes.get();
  }

  /** Returns how often an active bypass was suspended. */
  long suspensions() {
    return suspensions.get();
  }

  @Override
  public void close() {
    logged.close();
    unlogged.close();
  }
}
