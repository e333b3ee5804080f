package io.quorate.namespace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;

/**
 * The token bucket of one namespace in one process, with a burst of one second. A request costs one token, and one for each 4
 * KiB of it and of its response. Callers pass the time. Thread-safe.
 *
 * <p>Small requests wait only for other small ones: Kubernetes renews its leadership by ordinary transactions.
 */
@Internal
public final class RateLimit {
  /** Size from which a request is large. */
  public static final int TOKEN_BYTES = 4096;

  private static final long SECOND = 1_000_000_000;

  /** Time at which all tokens that were taken are paid for. */
  @GuardedBy("this")
  private long paidAt;

  @GuardedBy("this")
  private long smallPaidAt;

  @GuardedBy("this")
  private long rate;

  /**
   * Returns how long a request must wait, in nanoseconds. Takes its tokens unless that is more than {@code maxWait}.
   *
   * @param perSecond the current limit, above 0; a change forgives all debts
   */
  public synchronized long reserve(
      long perSecond, boolean large, long bytes, long maxWait, long now) {
    if (perSecond != rate) {
      rate = perSecond;
      paidAt = now - SECOND;
      smallPaidAt = paidAt;
    }
    long wait = Math.max(0, (large ? paidAt : smallPaidAt) - now);
    if (wait <= maxWait) {
      charge(large, TOKEN_BYTES + bytes, now);
    }
    return wait;
  }

  /** Takes the tokens for the response to a reserved request. */
  public synchronized void charge(boolean large, long bytes, long now) {
    long nanos = bytes / TOKEN_BYTES * SECOND / rate;
    paidAt = now + Math.max(paidAt - now, -SECOND) + nanos;
    if (!large) {
      smallPaidAt = now + Math.max(smallPaidAt - now, -SECOND) + nanos;
    }
  }
}
