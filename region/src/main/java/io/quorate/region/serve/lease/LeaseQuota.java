package io.quorate.region.serve.lease;

import io.quorate.concurrent.TokenBucket;

/** Limits how many leases may expire per second on one store, over all regions. Thread-safe. */
public final class LeaseQuota {
  private final TokenBucket expiries;

  /**
   * Creates a full token bucket.
   *
   * @param now monotonic time in nanoseconds
   */
  public LeaseQuota(int perSecond, long now) {
    expiries = new TokenBucket(perSecond, perSecond);
    expiries.take(0, now);
  }

  /** Takes up to {@code wanted} tokens, and returns how many it took. */
  public synchronized int take(long now, int wanted) {
    int taken = Math.min(wanted, (int) expiries.available(now));
    expiries.take(taken, now);
    return taken;
  }

  /** Puts unused tokens back. */
  public void giveBack(int count) {
    expiries.add(count);
  }
}
