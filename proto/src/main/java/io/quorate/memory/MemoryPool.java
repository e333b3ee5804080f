package io.quorate.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Counts the bytes that one kind of request memory uses, up to a limit. Waiting reservations are served in order.
 * Thread-safe; never blocks.
 */
public final class MemoryPool {
  /** Maximum number of waiting reservations. Further ones fail immediately. */
  private static final int WAITING_MAX = 1024;

  /** How long the pool counts as contended after a reservation found too little memory. */
  private static final long CONTENDED_NANOS = TimeUnit.SECONDS.toNanos(10);

  private record Waiting(long bytes, CompletableFuture<Void> granted) {}

  private final String name;
  private final long limit;
  private final Duration timeout;

  // Guarded by this.
  @GuardedBy("this")
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private long used;

  @GuardedBy("this")
  private long refusals;

  @GuardedBy("this")
  private boolean everContended;

  @GuardedBy("this")
  private long contendedNanos;

  /**
   * Creates an empty pool.
   *
   * @param name for metrics and error messages
   * @param limit in bytes
   * @param timeout how long a reservation may wait
   */
  public MemoryPool(String name, long limit, Duration timeout) {
    if (limit < 1) {
      throw new IllegalArgumentException("the memory pool " + name + " needs a limit above 0");
    }
    this.name = name;
    this.limit = limit;
    this.timeout = timeout;
  }

  /** Creates a pool without a limit, for processes that have no budget. */
  public static MemoryPool unlimited(String name) {
    return new MemoryPool(name, Long.MAX_VALUE, Duration.ZERO);
  }

  public String name() {
    return name;
  }

  public long limit() {
    return limit;
  }

  public synchronized long used() {
    return used;
  }

  /** Returns the number of failed reservations since the start. */
  public synchronized long refusals() {
    return refusals;
  }

  /** Counts a request that was rejected only for its size. */
  public synchronized void refused() {
    refusals++;
  }

  /** Returns whether reservations are waiting, or recently found too little memory. */
  public synchronized boolean isContended() {
    return !waiting.isEmpty()
        || (everContended && System.nanoTime() - contendedNanos < CONTENDED_NANOS);
  }

  @GuardedBy("this")
  private void recordContention() {
    everContended = true;
    contendedNanos = System.nanoTime();
  }

  /** Returns whether the limit is reached. */
  public synchronized boolean isFull() {
    return used >= limit;
  }

  /** Reserves the bytes if they are free now and no other reservation is waiting. Otherwise counts a refusal. */
  public synchronized boolean tryReserve(long bytes) {
    if (!waiting.isEmpty() || bytes > limit - used) {
      refusals++;
      recordContention();
      return false;
    }
    used += bytes;
    return true;
  }

  /**
   * Like {@link #tryReserve}, for requests that need more memory to finish. They take precedence over waiting
   * reservations.
   */
  public synchronized boolean tryGrow(long bytes) {
    if (bytes > limit - used) {
      refusals++;
      recordContention();
      return false;
    }
    used += bytes;
    return true;
  }

  /**
   * Reserves the bytes as soon as they are free.
   *
   * @return completes on the thread that released the memory; fails with {@link MemoryExhaustedException} if the bytes exceed the
   *     limit, or were not free in time
   */
  public CompletableFuture<Void> reserve(long bytes) {
    Waiting next = new Waiting(bytes, new CompletableFuture<>());
    synchronized (this) {
      if (waiting.isEmpty() && bytes <= limit - used) {
        used += bytes;
        return CompletableFuture.completedFuture(null);
      }
      if (bytes > limit || waiting.size() >= WAITING_MAX || timeout.isZero()) {
        refusals++;
        recordContention();
        return CompletableFuture.failedFuture(exhausted());
      }
      waiting.add(next);
    }
    CompletableFuture<Void> late = new CompletableFuture<>();
    var unused = late.completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS)
        .thenRun(() -> expire(next));
    return next.granted().whenComplete((done, failure) -> late.cancel(false));
  }

  private void expire(Waiting late) {
    List<Waiting> granted;
    synchronized (this) {
      if (!waiting.remove(late)) {
        return;
      }
      refusals++;
      recordContention();
      granted = grant();
    }
    late.granted().completeExceptionally(exhausted());
    granted.forEach(next -> next.granted().complete(null));
  }

  /**
   * Counts bytes that are already in use, even above the limit. No reservation is granted until the sum is below the
   * limit again.
   */
  public synchronized void add(long bytes) {
    used += bytes;
  }

  /** Releases bytes that were reserved or added. */
  public void release(long bytes) {
    if (bytes == 0) {
      return;
    }
    List<Waiting> granted;
    synchronized (this) {
      used -= bytes;
      granted = grant();
    }
    // Outside the lock: the continuation of a reservation may be slow, or release memory itself.
    granted.forEach(next -> next.granted().complete(null));
  }

  @GuardedBy("this")
  private List<Waiting> grant() {
    if (waiting.isEmpty()) {
      return List.of();
    }
    List<Waiting> granted = new ArrayList<>();
    for (Waiting next = waiting.peek();
        next != null && next.bytes() <= limit - used;
        next = waiting.peek()) {
      waiting.remove();
      used += next.bytes();
      granted.add(next);
    }
    return granted;
  }

  /** Creates the exception of a failed reservation, with the limit and what the caller can do. */
  public MemoryExhaustedException exhausted() {
    return new MemoryExhaustedException("quorate: the memory for " + name + " is in use (limit "
        + limit + " bytes, a share of --request-memory); retry later or use smaller requests");
  }
}
