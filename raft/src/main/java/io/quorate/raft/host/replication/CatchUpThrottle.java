package io.quorate.raft.host.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.TokenBucket;
import org.jspecify.annotations.Nullable;

/**
 * Slows the proposals of one group while a learner receives the entries that it lacks. If a group
 * fills its disks, a learner on an equal disk is no faster than the writes, and would never be
 * promoted. The monotonic time in nanoseconds is an argument. Thread-safe.
 */
public final class CatchUpThrottle {
  private static final double SECOND = 1e9;

  /** Share of the learner's rate that is left for new entries. */
  private static final double LEARNER_SHARE = 0.5;

  /** Share of their former rate that the proposals keep, however slow the learner is. */
  private static final double MIN_SHARE = 0.25;

  /** Bytes per second that the proposals keep in a group that was idle, or has just started. */
  private static final double MIN_RATE = 64 << 10;

  /** Time over which the former rate is averaged. */
  private static final double AVERAGED_SECONDS = 10;

  /** A shorter catch-up delays nothing. Its first entries only fill the send window. */
  private static final double GRACE_SECONDS = 1;

  /** A learner that takes no entry for so long is not waited for. */
  private static final double MAX_SILENCE_SECONDS = 5;

  private static final double MAX_DELAY_SECONDS = 2;

  /** A pause of the clients earns at most this time at the allowed rate. */
  private static final double BURST_SECONDS = 1;

  /** One uninterrupted catch-up. */
  private static final class CatchUp {
    private final long startedAt;
    private final double minRate;
    private final TokenBucket allowed = new TokenBucket(1, 0);
    private long sentBytes;
    private long sentAt;

    CatchUp(long now, double minRate) {
      this.startedAt = now;
      this.minRate = minRate;
    }
  }

  @GuardedBy("this")
  private @Nullable CatchUp catchUp;

  /** Exponential moving average of the applied bytes per second, as of {@link #appliedAt}. */
  @GuardedBy("this")
  private double appliedRate;

  @GuardedBy("this")
  private long appliedAt;

  /** Records an entry that was sent to a learner which is far behind. */
  public synchronized void onBacklogSent(int bytes, long now) {
    CatchUp current = current(now);
    if (current == null) {
      current = new CatchUp(now, Math.max(MIN_RATE, MIN_SHARE * appliedRate(now)));
      catchUp = current;
    }
    current.sentBytes += bytes;
    current.sentAt = now;
  }

  /** Records that the learner is about to have all entries. */
  public synchronized void onCaughtUp() {
    catchUp = null;
  }

  /**
   * Records applied entries. Followers do so too, so a new leader knows the group's former rate.
   */
  public synchronized void onApplied(long bytes, long now) {
    appliedRate = appliedRate(now) + bytes / AVERAGED_SECONDS;
    appliedAt = now;
  }

  public synchronized void onProposed(int bytes, long now) {
    CatchUp current = current(now);
    if (current == null || (now - current.startedAt) / SECOND < GRACE_SECONDS) {
      return;
    }
    double learnerRate = current.sentBytes * SECOND / (now - current.startedAt);
    double rate = Math.max(current.minRate, LEARNER_SHARE * learnerRate);
    current.allowed.setRate(rate, rate * BURST_SECONDS, now);
    current.allowed.take(
        Math.min(bytes, rate * MAX_DELAY_SECONDS + current.allowed.available(now)), now);
  }

  /** Returns whether the next proposal should wait. */
  public synchronized boolean delays(long now) {
    CatchUp current = current(now);
    return current != null && current.allowed.delay(now) > 0;
  }

  @GuardedBy("this")
  private @Nullable CatchUp current(long now) {
    if (catchUp != null && (now - catchUp.sentAt) / SECOND > MAX_SILENCE_SECONDS) {
      catchUp = null;
    }
    return catchUp;
  }

  @GuardedBy("this")
  private double appliedRate(long now) {
    // Another thread may have passed a later time.
    double seconds = Math.max(0, now - appliedAt) / SECOND;
    return appliedRate * Math.exp(-seconds / AVERAGED_SECONDS);
  }
}
