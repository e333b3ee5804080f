package io.quorate.concurrent;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Limits a rate. The bucket starts full, and may be overdrawn: callers then wait until the debt is
 * paid. The monotonic time in nanoseconds is an argument. Thread-safe.
 */
public final class TokenBucket {
  private static final double SECOND = 1e9;

  /** Burst of a paced stream. Shorter pauses would cost more than they save. */
  private static final double PACING_BURST_SECONDS = 0.05;

  @GuardedBy("this")
  private double perSecond;

  @GuardedBy("this")
  private double burst;

  @GuardedBy("this")
  private double tokens;

  @GuardedBy("this")
  private boolean used;

  @GuardedBy("this")
  private long filledAt;

  /** @param burst tokens that the bucket holds at most */
  public TokenBucket(double perSecond, double burst) {
    this.perSecond = perSecond;
    this.burst = burst;
    this.tokens = burst;
  }

  /**
   * Returns a bucket that keeps a stream of bytes even.
   *
   * @param bytesPerSecond 0: no limit
   */
  public static TokenBucket pacing(long bytesPerSecond) {
    double rate = bytesPerSecond == 0 ? Double.MAX_VALUE : bytesPerSecond;
    return new TokenBucket(rate, rate * PACING_BURST_SECONDS);
  }

  /** Changes the limits from now on. A debt remains. */
  public synchronized void setRate(double newPerSecond, double newBurst, long now) {
    tokens = Math.min(newBurst, available(now));
    perSecond = newPerSecond;
    burst = newBurst;
  }

  /** Returns the tokens in the bucket; below zero if it is overdrawn. */
  public synchronized double available(long now) {
    // Another thread may have passed a later time.
    if (!used || now - filledAt > 0) {
      tokens = used ? Math.min(burst, tokens + (now - filledAt) / SECOND * perSecond) : tokens;
      filledAt = now;
      used = true;
    }
    return tokens;
  }

  /** Returns the nanoseconds until the debt is paid; 0 if there is none. */
  public synchronized long delay(long now) {
    double debt = -available(now);
    return debt <= 0 ? 0 : Math.round(debt / perSecond * SECOND);
  }

  /** Takes tokens, whether or not the bucket has them. */
  public synchronized void take(double count, long now) {
    tokens = available(now) - count;
  }

  /** Takes tokens, and returns the nanoseconds until they are paid for. */
  public synchronized long reserve(long count, long now) {
    take((double) count, now);
    return delay(now);
  }

  /** Adds tokens, as far as the bucket holds them. */
  public synchronized void add(double count) {
    tokens = Math.min(burst, tokens + count);
  }
}
