package io.quorate.admission;

import io.quorate.api.Internal;

/**
 * Tells a burst from lasting overload, for a queue that is served in order. Any number of requests
 * may wait until one of them has run out of time. Then the queue is kept short, as in CoDel: a
 * request that is refused at once costs less than one that waits and fails, and little work is left
 * when the load ends. The time is an argument. Not thread-safe, except for {@link #appliesTo}.
 *
 * @hidden
 */
@Internal
public final class QueueLimit {
  /** So many requests may always wait. */
  public static final int MIN_LENGTH = 256;

  /** The short queue takes the wait of the late request divided by this. */
  private static final int SHORTER = 8;

  /**
   * A request with more than this multiple of that wait may well succeed where the late one did
   * not.
   */
  private static final int MORE_TIME = 3;

  private long served;
  private long length;

  /** The wait of the request that has set the limit; 0 if there is none. */
  private volatile long lateAfterNanos;

  private volatile long lastFailureNanos;

  /** Returns how many requests have left the queue to be served. */
  public long served() {
    return served;
  }

  public void onServed() {
    served++;
  }

  /**
   * Records that a request has run out of time in the queue.
   *
   * @param servedBefore {@link #served} at its arrival
   */
  public void onLate(long servedBefore, long waitedNanos, long now) {
    // A much shorter wait says less about the speed of the queue.
    if (!isLimited(now) || waitedNanos >= lateAfterNanos / 2) {
      length = Math.max(MIN_LENGTH, (served - servedBefore) / SHORTER);
      lateAfterNanos = waitedNanos;
      lastFailureNanos = now;
    }
  }

  /** Returns whether a new request may wait behind the others. Each refusal prolongs the limit. */
  public boolean admits(int waiting, long timeoutNanos, long now) {
    if (waiting < length || !appliesTo(timeoutNanos, now)) {
      return true;
    }
    lastFailureNanos = now;
    return false;
  }

  /** Returns whether the queue is overloaded for requests with this timeout. */
  public boolean appliesTo(long timeoutNanos, long now) {
    return isLimited(now) && timeoutNanos / MORE_TIME <= lateAfterNanos;
  }

  /** Returns whether a request has failed within twice the time of the short queue. */
  public boolean isLimited(long now) {
    return lateAfterNanos > 0 && now - lastFailureNanos < 2 * (lateAfterNanos / SHORTER);
  }
}
