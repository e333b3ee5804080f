package io.quorate.namespace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;
import io.quorate.concurrent.TokenBucket;

/**
 * The rate limit of one namespace in one process, with a burst of one second. A request costs one
 * token, and one for each 4 KiB of it and of its response. Callers pass the time. Thread-safe.
 *
 * <p>Small requests wait only for other small ones: Kubernetes renews its leadership by ordinary
 * transactions.
 */
@Internal
public final class RateLimit {
  /** Size from which a request is large. */
  public static final int TOKEN_BYTES = 4096;

  @GuardedBy("this")
  private TokenBucket all = new TokenBucket(0, 0);

  @GuardedBy("this")
  private TokenBucket small = new TokenBucket(0, 0);

  @GuardedBy("this")
  private long rate;

  /**
   * Returns how long a request must wait, in nanoseconds. Takes its tokens unless that is more than
   * {@code maxWait}.
   *
   * @param perSecond the current limit, above 0; a change forgives all debts
   */
  public synchronized long reserve(
      long perSecond, boolean large, long bytes, long maxWait, long now) {
    if (perSecond != rate) {
      rate = perSecond;
      all = new TokenBucket((double) perSecond, (double) perSecond);
      small = new TokenBucket((double) perSecond, (double) perSecond);
    }
    long wait = (large ? all : small).delay(now);
    if (wait <= maxWait) {
      charge(large, TOKEN_BYTES + bytes, now);
    }
    return wait;
  }

  /** Takes the tokens for the response to a reserved request. */
  public synchronized void charge(boolean large, long bytes, long now) {
    int cost = Math.toIntExact(bytes / TOKEN_BYTES);
    all.take(cost, now);
    if (!large) {
      small.take(cost, now);
    }
  }
}
