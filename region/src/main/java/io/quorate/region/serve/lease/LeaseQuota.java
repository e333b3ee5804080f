package io.quorate.region.serve.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/** Limits how many leases may expire per second on one store, over all regions. Thread-safe. */
public final class LeaseQuota {
  private static final long NANOS = 1_000_000_000L;

  private final int perSecond;

  @GuardedBy("this")
  private double tokens;

  @GuardedBy("this")
  private long filledAt;

  /**
   * Creates a full token bucket.
   *
   * @param now monotonic time in nanoseconds
   */
  public LeaseQuota(int perSecond, long now) {
    this.perSecond = perSecond;
    this.tokens = perSecond;
    this.filledAt = now;
  }

  /** Takes up to {@code wanted} tokens, and returns how many it took. */
  public synchronized int take(long now, int wanted) {
    double gained = (double) Math.max(0, now - filledAt) * perSecond / NANOS;
    tokens = Math.min(perSecond, tokens + gained);
    filledAt = now;
    int taken = Math.min(wanted, (int) tokens);
    tokens -= taken;
    return taken;
  }

  /** Puts unused tokens back. */
  public synchronized void giveBack(int count) {
    tokens = Math.min(perSecond, tokens + count);
  }
}
