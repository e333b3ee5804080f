package io.quorate.admission;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;
import io.quorate.concurrent.TokenBucket;

/**
 * Gives all background work of a store half of the time while clients send requests, a third while
 * their requests queue, and all of it otherwise. Under a processor quota, work on threads of its
 * own is also limited by the {@link QuotaShare}. The time is an argument. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class BackgroundBudget {
  /** Kinds of work whose turns take about the same time. */
  public enum Work {
    IMPORT,
    EXPIRY,
    LEASE_EXPIRY,
    DELETION,
    SCAN
  }

  /** No turn waits longer, so that background work always makes progress. */
  static final long MAX_DELAY_NANOS = 500_000_000;

  /** Clients count as active for this time after a request. */
  private static final long ACTIVE_NANOS = 100_000_000;

  /** Remembers whether something has happened a moment ago. */
  private static final class Recent {
    private volatile boolean ever;
    private volatile long last;

    void record(long now) {
      // Most calls only read, so that the threads of a store do not contend for the field.
      if (!ever || now - last > ACTIVE_NANOS / 10) {
        last = now;
        ever = true;
      }
    }

    boolean isAt(long now) {
      return ever && now - last < ACTIVE_NANOS;
    }
  }

  private final Recent request = new Recent();
  private final Recent queueing = new Recent();

  @GuardedBy("this")
  private final long[] nextSlotNanos = new long[Work.values().length];

  /** Nanoseconds of work and of the pauses that follow it. */
  private final TokenBucket time = new TokenBucket(1e9, 0);

  private final QuotaShare share;

  public BackgroundBudget() {
    this(QuotaShare.OF_PROCESS);
  }

  BackgroundBudget(QuotaShare share) {
    this.share = share;
  }

  /** Returns the size of a step that takes as long as the given one on a whole processor. */
  public int stepSize(int size, long now) {
    return (int) Math.ceil(size * runningShare(now));
  }

  /** Returns the share of the time in which the quota lets one busy thread run. */
  private double runningShare(long now) {
    return Math.min(1, share.processors(now).orElse(1));
  }

  /** Records a request of a client. */
  public void onRequest(long now) {
    request.record(now);
  }

  /** Records that requests of clients wait behind many others. */
  public void onQueueing(long now) {
    queueing.record(now);
  }

  /** Returns whether clients are active, so that turns should be short. */
  public boolean isContended(long now) {
    return request.isAt(now);
  }

  /**
   * Reserves a turn, and returns the nanoseconds until it. The caller reports its time to
   * {@link #finished}.
   */
  @SuppressWarnings("EnumOrdinal")
  public synchronized long reserve(Work work, long now) {
    return isContended(now) ? charge(nextSlotNanos[work.ordinal()], now) : 0;
  }

  /** Records the time of a turn, as the estimate for the next ones. */
  @SuppressWarnings("EnumOrdinal")
  public synchronized void finished(Work work, long nanos) {
    nextSlotNanos[work.ordinal()] = (nextSlotNanos[work.ordinal()] + nanos) / 2;
  }

  /**
   * Charges a step of work that must keep up with the writes. It delays other work, and does not
   * wait for it.
   *
   * @return nanoseconds to pause before the next step
   */
  public long pauseAfter(long stepNanos, long now) {
    // The time for which a quota has stopped the process was no work.
    long workNanos = (long) ((double) stepNanos * runningShare(now));
    return Math.max(share.pauseAfter(stepNanos, now), pauseForClients(workNanos, now));
  }

  private synchronized long pauseForClients(long stepNanos, long now) {
    if (!isContended(now)) {
      return 0;
    }
    charge(stepNanos, now);
    return Math.min(MAX_DELAY_NANOS, pauseFactor(now) * stepNanos);
  }

  /** A turn is followed by a pause of this multiple of its time. */
  private int pauseFactor(long now) {
    return queueing.isAt(now) ? 2 : 1;
  }

  @GuardedBy("this")
  private long charge(long nanos, long now) {
    long wait = time.delay(now);
    time.take((double) Math.min(MAX_DELAY_NANOS - wait, (1 + pauseFactor(now)) * nanos), now);
    return wait;
  }
}
