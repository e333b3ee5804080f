package io.quorate.raft.mailbox;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.CpuMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue whose events are handled in order, one batch at a time. Subclasses decide on
 * which thread. An idle queue uses no thread and almost no memory. Thread-safe; publishers never
 * block.
 *
 * @param <E> type of the events, each created for one publication
 */
public abstract sealed class EventQueue<E> permits Mailbox, BatchedStage {
  /** {@link #put} may exceed the capacity up to this factor. */
  static final int HARD_BOUND_FACTOR = 4;

  /** A handler that cannot keep up has long batches. Short ones do not pay for a measurement. */
  private static final int MEASURED_BATCH = 8;

  private static final long CLOSE_WAIT_SECONDS = 10;

  private final int capacity;
  private final Mailbox.Handler<E> handler;
  private final Mailbox.FailureHandler<E> failures;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition idle = lock.newCondition();

  @GuardedBy("lock")
  private List<E> queued = new ArrayList<>();

  /** Whether the handler may block on one of the queued events. */
  @GuardedBy("lock")
  private boolean blocking;

  @GuardedBy("lock")
  private boolean closed;

  /**
   * Number of events that are queued or being handled. Above 0, a batch is scheduled. Changed under
   * the lock.
   */
  private final AtomicInteger depth = new AtomicInteger();

  private final CpuMeter cpu = new CpuMeter();

  private volatile @Nullable Thread handling;
  private long sequence;

  EventQueue(int capacity, Mailbox.Handler<E> handler, Mailbox.FailureHandler<E> failures) {
    if (capacity < 1) {
      throw new IllegalArgumentException("mailbox capacity must be positive: " + capacity);
    }
    this.capacity = capacity;
    this.handler = handler;
    this.failures = failures;
  }

  /** Arranges that a thread takes and handles the next batch. Called without the lock. */
  abstract void schedule();

  public int capacity() {
    return capacity;
  }

  /** Returns the free capacity; 0 if the capacity is reached or exceeded. */
  public int remaining() {
    return Math.max(0, capacity - depth.get());
  }

  /** Adds an event. Returns false if the capacity is reached or the queue is closed. */
  public boolean offer(E event) {
    return add(event, /* beyondCapacity= */ false, /* mayBlock= */ false);
  }

  /**
   * Adds an event even beyond the capacity. Drops it if the queue is closed.
   *
   * @throws IllegalStateException at {@link #HARD_BOUND_FACTOR} times the capacity
   */
  public void put(E event) {
    add(event, /* beyondCapacity= */ true, /* mayBlock= */ false);
  }

  final boolean add(E event, boolean beyondCapacity, boolean mayBlock) {
    int before;
    lock.lock();
    try {
      before = depth.get();
      if (closed || (before >= capacity && !beyondCapacity)) {
        return false;
      }
      if (before >= (long) capacity * HARD_BOUND_FACTOR) {
        throw new IllegalStateException("mailbox holds " + before + " events, " + HARD_BOUND_FACTOR
            + " times its capacity " + capacity);
      }
      queued.add(event);
      blocking |= mayBlock;
      depth.setRelease(before + 1);
    } finally {
      lock.unlock();
    }
    if (before == 0) {
      schedule();
    }
    return true;
  }

  /**
   * Accepts no more events and waits until the queued ones are handled. Does not wait if its own
   * handler calls it.
   */
  public void close() {
    LocalRunQueue.handOver();
    lock.lock();
    try {
      closed = true;
      long left = TimeUnit.SECONDS.toNanos(CLOSE_WAIT_SECONDS);
      while (depth.get() > 0 && handling != Thread.currentThread() && left > 0) {
        left = idle.awaitNanos(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  /** Removes all queued events. The caller must pass them to {@link #handle}. */
  final List<E> take() {
    lock.lock();
    try {
      List<E> batch = queued;
      queued = new ArrayList<>();
      blocking = false;
      return batch;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Like {@link #take}, but returns null if an event may block, or if there are more events than
   * the limit.
   */
  final @Nullable List<E> takeNonBlocking(int limit) {
    lock.lock();
    try {
      return blocking || queued.size() > limit ? null : take();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Passes a batch to the handler. Returns true if more events are queued: the caller must then
   * schedule them.
   */
  final boolean handle(List<E> batch) {
    return batch.size() < MEASURED_BATCH ? handleAll(batch) : cpu.measure(() -> handleAll(batch));
  }

  /** Returns the CPU time of the handler for long batches since the last call, in nanoseconds. */
  public long takeCpuNanos() {
    return cpu.take();
  }

  private boolean handleAll(List<E> batch) {
    handling = Thread.currentThread();
    int size = batch.size();
    for (int i = 0; i < size; i++) {
      E event = batch.get(i);
      long number = sequence++;
      try {
        handler.handle(event, number, i == size - 1);
      } catch (Throwable failure) {
        failures.failed(failure, number, event);
      }
    }
    handling = null;
    lock.lock();
    try {
      depth.setRelease(queued.size());
      if (closed) {
        idle.signalAll();
      }
      return !queued.isEmpty();
    } finally {
      lock.unlock();
    }
  }
}
