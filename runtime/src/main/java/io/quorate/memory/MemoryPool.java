package io.quorate.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.admission.FairShare;
import io.quorate.concurrent.Futures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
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

  private enum Kind {
    /** Has a fixed limit. */
    FIXED,
    /** A {@link #share}. */
    SHARE,
    /** A {@link #lastingShare}. */
    LASTING_SHARE
  }

  private final String name;
  private final long limit;
  private final long largest;
  private final Duration timeout;

  /** The pool above this one. It is never called under this one's lock. */
  private final @Nullable MemoryPool whole;

  private final Kind kind;

  /** The shares of this pool whose reservations wait. Their room grows when others release. */
  private final Set<MemoryPool> waitingShares = ConcurrentHashMap.newKeySet();

  /** Common to a pool and its shares. */
  private final LongAdder refusals;

  @GuardedBy("this")
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

  /** Written under the lock. Shares read it without, so that no thread holds two locks. */
  private final AtomicLong used = new AtomicLong();

  /** The part of {@link #used} that still waits for the pool above. */
  private final AtomicLong unconfirmed = new AtomicLong();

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
    this(name, limit, limit, timeout, null, Kind.FIXED, new LongAdder());
  }

  /**
   * Creates a pool that grants single reservations beyond its limit. Such a one starts when the
   * pool is at most half full, and nothing else is granted until it ends.
   */
  static MemoryPool overdrawing(String name, long limit, long largest, Duration timeout) {
    return new MemoryPool(name, limit, largest, timeout, null, Kind.FIXED, new LongAdder());
  }

  private MemoryPool(
      String name,
      long limit,
      long largest,
      Duration timeout,
      @Nullable MemoryPool whole,
      Kind kind,
      LongAdder refusals) {
    if (limit < 1) {
      throw new IllegalArgumentException("the memory pool " + name + " needs a limit above 0");
    }
    this.name = name;
    this.limit = limit;
    this.largest = largest;
    this.timeout = timeout;
    this.whole = whole;
    this.kind = kind;
    this.refusals = refusals;
  }

  /** Returns a pool that takes its bytes from this one, up to a limit of its own. */
  public MemoryPool child(String childName, long childLimit) {
    long most = Math.min(childLimit, limit);
    return new MemoryPool(childName, most, most, timeout, this, Kind.FIXED, new LongAdder());
  }

  /**
   * Returns the pool of one tenant, which takes its bytes from this one by the rule of
   * {@link FairShare}. Its further reservations wait in a queue of their own, so they do not delay
   * those of others. One large reservation may exceed the share, since any request must fit.
   */
  MemoryPool share() {
    return new MemoryPool(name, shareLimit(), largest, timeout, this, Kind.SHARE, refusals);
  }

  /** Returns a share for memory that is held indefinitely. Nothing exceeds it. */
  MemoryPool lastingShare() {
    return new MemoryPool(
        name, shareLimit(), shareLimit(), timeout, this, Kind.LASTING_SHARE, refusals);
  }

  private long shareLimit() {
    return Math.max(1, FairShare.available(limit, 0, 0));
  }

  /** Returns what this pool's own limit, or its share of every pool above, still allows. */
  private long available() {
    long own = used();
    long least = limit - own;
    if (kind != Kind.FIXED) {
      for (MemoryPool above = whole; above != null; above = above.whole) {
        least = Math.min(
            least, FairShare.available(above.limit, above.used() + unconfirmed.get(), own));
      }
    }
    return least;
  }

  /** A large reservation does not need an empty pool, which small ones would never leave. */
  @GuardedBy("this")
  private boolean fits(long bytes) {
    if (bytes <= available()) {
      return true;
    }
    return bytes <= largest
        && switch (kind) {
          case FIXED -> largest > limit && used() <= limit / 2;
          case SHARE -> used() == 0 || (bytes > limit / 8 && used() <= limit / 4);
          case LASTING_SHARE -> false;
        };
  }

  /** Counts a reservation that may still have to wait for the pool above. */
  @GuardedBy("this")
  private void take(long bytes) {
    used.addAndGet(bytes);
    if (whole != null) {
      unconfirmed.addAndGet(bytes);
    }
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

  public long used() {
    return used.get();
  }

  /**
   * Returns the bytes that the limits of this pool and of those above it still allow; negative if
   * one is exceeded.
   */
  public long free() {
    return whole == null ? available() : Math.min(available(), whole.free());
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
    return (used() > 0 && available() <= 0) || (whole != null && whole.isFull());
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
    synchronized (this) {
      if (!fits(bytes) || (!passes && !waiting.isEmpty())) {
        recordContention();
        return false;
      }
      used.addAndGet(bytes);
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
          unconfirmed.addAndGet(-bytes);
          if (failure != null) {
            releaseOwn(bytes);
          }
        }));
  }

  private CompletableFuture<Void> reserveOwn(long bytes, Duration maxWait) {
    Waiting next = new Waiting(bytes, new CompletableFuture<>());
    synchronized (this) {
      if (waiting.isEmpty() && fits(bytes)) {
        take(bytes);
        return CompletableFuture.completedFuture(null);
      }
      if (bytes > largest || waiting.size() >= WAITING_MAX || maxWait.isZero()) {
        refusals.increment();
        recordContention();
        return CompletableFuture.failedFuture(exhausted());
      }
      waiting.add(next);
      if (kind != Kind.FIXED && whole != null) {
        whole.waitingShares.add(this);
      }
    }
    if (kind != Kind.FIXED) {
      // The pool above may have released memory before it knew of this wait.
      grantWaiting(0);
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
      used.addAndGet(bytes);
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
    grantWaiting(bytes);
    if (!waitingShares.isEmpty()) {
      waitingShares.forEach(share -> share.grantWaiting(0));
    }
  }

  private void grantWaiting(long released) {
    List<Waiting> granted;
    synchronized (this) {
      used.addAndGet(-released);
      granted = grant();
      if (whole != null && waiting.isEmpty() && !whole.waitingShares.isEmpty()) {
        whole.waitingShares.remove(this);
      }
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
      take(next.bytes());
      granted.add(next);
    }
    return List.copyOf(granted);
  }

  /** Creates the exception of a failed reservation, with the limit and what the caller can do. */
  public MemoryExhaustedException exhausted() {
    return new MemoryExhaustedException("quorate: the memory for " + name + " is in use (limit "
        + limit + " bytes, a share of --request-memory); retry later or use smaller requests");
  }
}
