package io.quorate.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.Futures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * An account of memory with a limit. Accounts form a tree: what one grants is also taken from those
 * above it. Waiting reservations are served in order. Thread-safe; never blocks.
 */
public final class MemoryPool {
  /** Maximum number of waiting reservations. Further ones fail immediately. */
  private static final int WAITING_MAX = 8192;

  /** How long the pool counts as contended after a reservation found too little memory. */
  private static final long CONTENDED_NANOS = TimeUnit.SECONDS.toNanos(10);

  private record Waiting(long bytes, CompletableFuture<Void> granted) {}

  private final String name;
  private final long limit;
  private final long largest;
  private final Duration timeout;

  /** The pool above this one. It is never called under this one's lock. */
  private final @Nullable MemoryPool whole;

  /** Whether this is a {@link #shrinkingShare}. */
  private final boolean shrinks;

  /** Common to a pool and its shares. */
  private final LongAdder refusals;

  @GuardedBy("this")
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private long used;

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
    this(name, limit, limit, timeout, null, /* shrinks= */ false, new LongAdder());
  }

  /**
   * Creates a pool that grants single reservations beyond its limit. Such a one starts when the
   * pool is at most half full, and nothing else is granted until it ends.
   */
  static MemoryPool overdrawing(String name, long limit, long largest, Duration timeout) {
    return new MemoryPool(
        name, limit, largest, timeout, null, /* shrinks= */ false, new LongAdder());
  }

  private MemoryPool(
      String name,
      long limit,
      long largest,
      Duration timeout,
      @Nullable MemoryPool whole,
      boolean shrinks,
      LongAdder refusals) {
    if (limit < 1) {
      throw new IllegalArgumentException("the memory pool " + name + " needs a limit above 0");
    }
    this.name = name;
    this.limit = limit;
    this.largest = largest;
    this.timeout = timeout;
    this.whole = whole;
    this.shrinks = shrinks;
    this.refusals = refusals;
  }

  /** Returns a pool that takes its bytes from this one, up to a limit of its own. */
  public MemoryPool child(String childName, long childLimit) {
    long most = Math.min(childLimit, limit);
    return new MemoryPool(
        childName, most, most, timeout, this, /* shrinks= */ false, new LongAdder());
  }

  /**
   * Returns a pool that takes its bytes from this one, and grants no more once it has half of them.
   * Its further reservations wait in a queue of their own, so they do not delay those of others.
   */
  MemoryPool share() {
    return new MemoryPool(
        name, (limit + 1) / 2, largest, timeout, this, /* shrinks= */ false, refusals);
  }

  /**
   * Returns a share for memory that is held indefinitely. It must leave as much free as it holds,
   * so any number of such shares leave some for the next one.
   */
  MemoryPool shrinkingShare() {
    long half = (limit + 1) / 2;
    return new MemoryPool(name, half, half, timeout, this, /* shrinks= */ true, refusals);
  }

  /** A large reservation does not need an empty pool, which small ones would never leave. */
  @GuardedBy("this")
  private boolean fits(long bytes) {
    return bytes <= limit - used || (largest > limit && bytes <= largest && used <= limit / 2);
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

  /** Returns the size of the largest reservation that can be granted. */
  public long largest() {
    return largest;
  }

  public synchronized long used() {
    return used;
  }

  /**
   * Returns the bytes that the limits of this pool and of those above it still allow; negative if
   * one is exceeded.
   */
  public long free() {
    long own = used();
    if (whole == null) {
      return limit - own;
    }
    long above = whole.free();
    return Math.min(limit - own, shrinks ? Math.floorDiv(above - own, 2) : above);
  }

  /** Returns the number of failed reservations since the start. */
  public long refusals() {
    return refusals.sum();
  }

  /** Counts a request that was rejected only for its size. */
  public void refused() {
    refusals.increment();
  }

  /** Returns whether reservations are waiting, or recently found too little memory. */
  public boolean isContended() {
    synchronized (this) {
      if (!waiting.isEmpty()
          || (everContended && System.nanoTime() - contendedNanos < CONTENDED_NANOS)) {
        return true;
      }
    }
    return whole != null && whole.isContended();
  }

  @GuardedBy("this")
  private void recordContention() {
    everContended = true;
    contendedNanos = System.nanoTime();
  }

  /** Returns whether the limit is reached. */
  public boolean isFull() {
    return used() >= limit || (whole != null && whole.isFull());
  }

  /**
   * Reserves the bytes if they are free now and no other reservation is waiting. Otherwise counts a
   * refusal.
   */
  public boolean tryReserve(long bytes) {
    return counted(tryTake(bytes, /* passes= */ false));
  }

  /**
   * Like {@link #tryReserve}, for requests that need more memory to finish. They take precedence
   * over waiting reservations.
   */
  public boolean tryGrow(long bytes) {
    return counted(tryTake(bytes, /* passes= */ true));
  }

  private boolean counted(boolean granted) {
    if (!granted) {
      refusals.increment();
    }
    return granted;
  }

  /**
   * Reserves the bytes if they are free now. Counts no refusal, since the caller may still wait.
   *
   * @param passes whether to take precedence over waiting reservations
   */
  public boolean tryTake(long bytes, boolean passes) {
    boolean leavesTooLittle = shrinks && bytes > free();
    synchronized (this) {
      if (leavesTooLittle || !fits(bytes) || (!passes && !waiting.isEmpty())) {
        recordContention();
        return false;
      }
      used += bytes;
    }
    if (whole == null || whole.tryTake(bytes, passes)) {
      return true;
    }
    releaseOwn(bytes);
    return false;
  }

  /**
   * Reserves the bytes as soon as they are free.
   *
   * @return completes on the thread that released the memory; fails with
   *     {@link MemoryExhaustedException} if the bytes exceed the limit, or were not free in time
   */
  public CompletableFuture<Void> reserve(long bytes) {
    return reserve(bytes, timeout);
  }

  /** Like {@link #reserve(long)}, with another timeout for each level of shares. */
  CompletableFuture<Void> reserve(long bytes, Duration maxWait) {
    MemoryPool from = whole;
    if (from == null) {
      return reserveOwn(bytes, maxWait);
    }
    return reserveOwn(bytes, maxWait)
        .thenCompose(own -> from.reserve(bytes, maxWait).whenComplete((granted, failure) -> {
          if (failure != null) {
            releaseOwn(bytes);
          }
        }));
  }

  private CompletableFuture<Void> reserveOwn(long bytes, Duration maxWait) {
    Waiting next = new Waiting(bytes, new CompletableFuture<>());
    synchronized (this) {
      if (waiting.isEmpty() && fits(bytes)) {
        used += bytes;
        return CompletableFuture.completedFuture(null);
      }
      if (bytes > largest || waiting.size() >= WAITING_MAX || maxWait.isZero()) {
        refusals.increment();
        recordContention();
        return CompletableFuture.failedFuture(exhausted());
      }
      waiting.add(next);
    }
    CompletableFuture<Void> late = new CompletableFuture<>();
    Futures.ignore(late.completeOnTimeout(null, maxWait.toNanos(), TimeUnit.NANOSECONDS)
        .thenRun(() -> expire(next)));
    return next.granted().whenComplete((done, failure) -> late.cancel(false));
  }

  private void expire(Waiting late) {
    List<Waiting> granted;
    synchronized (this) {
      if (!waiting.remove(late)) {
        return;
      }
      refusals.increment();
      recordContention();
      granted = grant();
    }
    late.granted().completeExceptionally(exhausted());
    granted.forEach(next -> next.granted().complete(null));
  }

  /**
   * Counts bytes that are already in use, even above the limit. No reservation is granted until the
   * sum is below the limit again.
   */
  public void add(long bytes) {
    synchronized (this) {
      used += bytes;
    }
    if (whole != null) {
      whole.add(bytes);
    }
  }

  /** Releases bytes that were reserved or added. */
  public void release(long bytes) {
    if (whole != null) {
      whole.release(bytes);
    }
    releaseOwn(bytes);
  }

  private void releaseOwn(long bytes) {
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
    for (Waiting next = waiting.peek(); next != null && fits(next.bytes()); next = waiting.peek()) {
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
