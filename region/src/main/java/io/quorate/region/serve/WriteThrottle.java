package io.quorate.region.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.TokenBucket;
import java.util.concurrent.atomic.LongAdder;

/**
 * Limits the bytes per second that all regions of a store admit while its compactions are behind.
 * Writes get their turns in the order of their arrival. Uses no clock of its own. Thread-safe.
 */
public final class WriteThrottle {
  /** Returned for a write that would wait too long. */
  static final long REFUSED = -1;

  private static final long MAX_DELAY_NANOS = 1_000_000_000;

  /** Unused time that may be made up for. Shorter delays would cost more than they save. */
  private static final double BURST_SECONDS = 0.01;

  /** The limit starts at least here: the backlog may come from regions that other stores lead. */
  private static final double MIN_START_RATE = 8 << 20;

  private static final double MIN_SHARE = 0.02;

  private final LongAdder admitted = new LongAdder();

  /** Bytes per second; 0 means no limit. */
  private volatile double rate;

  @GuardedBy("this")
  private double unlimitedRate;

  @GuardedBy("this")
  private TokenBucket bytesLeft = new TokenBucket(0, 0);

  /**
   * Sets the limit from a new measurement. It falls in proportion to the backlog, from the rate
   * before the backlog began.
   *
   * @param backlog 0 if compactions keep up, 1 if RocksDB is about to delay writes itself
   * @param seconds time since the last call
   */
  public synchronized void update(double backlog, double seconds, long now) {
    double measured = admitted.sumThenReset() / seconds;
    if (rate == 0) {
      unlimitedRate = (3 * unlimitedRate + measured) / 4;
      bytesLeft = new TokenBucket(0, 0);
    }
    rate = backlog <= 0
        ? 0
        : Math.max(MIN_START_RATE, unlimitedRate) * Math.max(MIN_SHARE, 1 - backlog);
    bytesLeft.setRate(rate, rate * BURST_SECONDS, now);
  }

  /** Returns the limit in bytes per second; 0 if there is none. */
  public double rate() {
    return rate;
  }

  /** Reserves a turn. Returns the nanoseconds until it, or {@link #REFUSED}. */
  long reserve(int bytes, long now) {
    if (rate == 0) {
      admitted.add(bytes);
      return 0;
    }
    synchronized (this) {
      // The limit may have ended meanwhile.
      long wait = rate == 0 ? 0 : bytesLeft.delay(now);
      if (wait > MAX_DELAY_NANOS) {
        return REFUSED;
      }
      bytesLeft.take(bytes, now);
      return wait;
    }
  }
}
