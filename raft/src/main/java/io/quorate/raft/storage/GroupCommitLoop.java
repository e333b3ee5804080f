package io.quorate.raft.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.DaemonThreads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the appends of many threads into few durable writes. It has its own thread. While one
 * write is in progress, the next batch fills, so no timer is needed. An appender that finds the
 * writer idle writes itself, which saves two thread switches.
 *
 * <p>Appenders wait until their records are durable. If too many bytes are queued, they also wait
 * for space in the queue. A disk error is final: all later appends fail, no write is retried, and
 * the owner is told to stop.
 */
final class GroupCommitLoop<T> {
  private static final Logger LOG = LoggerFactory.getLogger(GroupCommitLoop.class);

  private static final String FAILED = "log write failed, the store stops: ";

  /** Writes a batch and returns when it is durable. Never called concurrently. */
  interface Sink<T> {
    void write(List<T> batch) throws Exception;
  }

  private enum Outcome {
    WAITING,
    DURABLE,
    FAILED
  }

  /** The records of one appender, and the thread to wake. */
  private static final class Ticket<T> {
    final List<T> records;
    final long bytes;
    final Thread appender = Thread.currentThread();
    volatile Outcome outcome = Outcome.WAITING;

    Ticket(List<T> records, long bytes) {
      this.bytes = bytes;
      this.records = records;
    }
  }

  /**
   * Totals since the start.
   *
   * @param appends number of appends
   * @param writes number of writes that these were merged into
   * @param bytes size of the records
   * @param nanos total duration of the writes
   */
  record Totals(long appends, long writes, long bytes, long nanos) {
    static final Totals NONE = new Totals(0, 0, 0, 0);

    Totals plus(Totals other) {
      return new Totals(
          appends + other.appends, writes + other.writes, bytes + other.bytes, nanos + other.nanos);
    }
  }

  private final DiskOperations operations;
  private final Sink<T> sink;
  private final ToIntFunction<T> size;
  private final int batchBytes;
  private final long queueBytes;
  private final Consumer<String> onFailure;
  private final Thread thread;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition work = lock.newCondition();
  private final Condition notFull = lock.newCondition();

  @GuardedBy("lock")
  private final ArrayDeque<Ticket<T>> queue = new ArrayDeque<>();

  @GuardedBy("lock")
  private long queued;

  @GuardedBy("lock")
  private boolean idle;
  /** Whether an appender is writing itself. The writer's thread waits in the meantime. */
  @GuardedBy("lock")
  private boolean direct;

  @GuardedBy("lock")
  private boolean closed;

  private volatile @Nullable String failure;
  private volatile Totals totals = Totals.NONE;

  /**
   * Starts the thread.
   *
   * @param size returns the number of bytes of an append
   * @param onFailure receives the reason when a write has failed
   */
  GroupCommitLoop(
      String name,
      RaftDatabaseConfig config,
      DiskOperations operations,
      ToIntFunction<T> size,
      Sink<T> sink,
      Consumer<String> onFailure) {
    this.operations = operations;
    this.size = size;
    this.sink = sink;
    this.batchBytes = config.commitBatchBytes();
    this.queueBytes = config.commitQueueBytes();
    this.onFailure = onFailure;
    this.thread = DaemonThreads.unstarted(this::run, name);
    thread.start();
  }

  /**
   * Appends the records and returns true when they are durable. Appends of one thread are written
   * in the order of the calls. Returns false if the disk has failed or the writer is closed.
   */
  boolean append(T records) {
    return appendAll(List.of(records));
  }

  /** Like {@link #append}, for several appends that go into the same write. */
  boolean appendAll(List<T> appends) {
    long bytes = 0;
    for (T records : appends) {
      bytes += size.applyAsInt(records);
    }
    Ticket<T> ticket = new Ticket<>(appends, bytes);
    if (claim()) {
      writeDirectly(ticket);
      return ticket.outcome == Outcome.DURABLE;
    }
    if (!enqueue(ticket)) {
      return false;
    }
    boolean interrupted = false;
    while (ticket.outcome == Outcome.WAITING) {
      LockSupport.park(this);
      interrupted |= Thread.interrupted();
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return ticket.outcome == Outcome.DURABLE;
  }

  Totals totals() {
    return totals;
  }

  /** Returns the size of the records that wait for the writer. */
  long queuedBytes() {
    lock.lock();
    try {
      return queued;
    } finally {
      lock.unlock();
    }
  }

  /** Returns why writes are no longer possible; null if they are. */
  @Nullable
  String failure() {
    return failure;
  }

  /** Tries to reserve the direct write. If this returns true, the caller must write. */
  private boolean claim() {
    lock.lock();
    try {
      // Only while the thread is waiting is it certain that it does not start a write.
      if (!idle || direct || closed || failure != null || !queue.isEmpty()) {
        return false;
      }
      direct = true;
      return true;
    } finally {
      lock.unlock();
    }
  }

  private void writeDirectly(Ticket<T> ticket) {
    List<Ticket<T>> round = List.of(ticket);
    try {
      write(round);
      ticket.outcome = Outcome.DURABLE;
    } catch (Exception | Error e) {
      fail(FAILED + e.getMessage(), e, round);
    } finally {
      lock.lock();
      try {
        direct = false;
        if (!queue.isEmpty() || closed) {
          idle = false;
          work.signal();
        }
      } finally {
        lock.unlock();
      }
    }
  }

  private boolean enqueue(Ticket<T> ticket) {
    long bytes = ticket.bytes;
    lock.lock();
    try {
      // A batch above the limit is accepted when the queue is empty.
      while (failure == null && !closed && queued > 0 && queued + bytes > queueBytes) {
        notFull.awaitUninterruptibly();
      }
      if (failure != null || closed) {
        return false;
      }
      queue.add(ticket);
      queued += bytes;
      if (idle && !direct) {
        idle = false;
        work.signal();
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    List<Ticket<T>> round = new ArrayList<>();
    try {
      while (true) {
        round.clear();
        if (!take(round)) {
          return;
        }
        write(round);
        release(round, Outcome.DURABLE);
      }
    } catch (Exception | Error e) {
      fail(FAILED + e.getMessage(), e, round);
    }
  }

  /**
   * Waits for work and takes up to one batch. Returns false after everything is written and the
   * writer is closed.
   */
  private boolean take(List<Ticket<T>> round) {
    lock.lock();
    try {
      while (queue.isEmpty() || direct) {
        if (closed && !direct) {
          return false;
        }
        idle = true;
        work.awaitUninterruptibly();
      }
      idle = false;
      long taken = 0;
      Ticket<T> next = queue.peek();
      while (next != null && (round.isEmpty() || taken + next.bytes <= batchBytes)) {
        taken += next.bytes;
        round.add(queue.remove());
        next = queue.peek();
      }
      queued -= taken;
      notFull.signalAll();
      return true;
    } finally {
      lock.unlock();
    }
  }

  private void write(List<Ticket<T>> round) throws Exception {
    List<T> batch = new ArrayList<>(round.size());
    long bytes = 0;
    for (Ticket<T> ticket : round) {
      batch.addAll(ticket.records);
      bytes += ticket.bytes;
    }
    long startedAt = System.nanoTime();
    DiskOperations.Operation watched = operations.begin();
    try (watched) {
      sink.write(batch);
    }
    long nanos = System.nanoTime() - startedAt;
    totals = totals.plus(new Totals(batch.size(), 1, bytes, nanos));
    operations.onSynced(nanos);
  }

  private void release(List<Ticket<T>> round, Outcome outcome) {
    for (Ticket<T> ticket : round) {
      ticket.outcome = outcome;
      LockSupport.unpark(ticket.appender);
    }
  }

  private void fail(String reason, Throwable cause, List<Ticket<T>> round) {
    LOG.error("{}", reason, cause);
    List<Ticket<T>> stranded = new ArrayList<>(round);
    lock.lock();
    try {
      failure = reason;
      stranded.addAll(queue);
      queue.clear();
      queued = 0;
      notFull.signalAll();
    } finally {
      lock.unlock();
    }
    release(stranded, Outcome.FAILED);
    onFailure.accept(reason);
  }

  /** Writes everything that was submitted before and ends the thread. */
  void close() {
    lock.lock();
    try {
      closed = true;
      work.signal();
      notFull.signalAll();
    } finally {
      lock.unlock();
    }
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
