package io.quorate.raft.transport;

import java.util.concurrent.TimeUnit;

/**
 * Estimates the round-trip time of a link as the least of its recent samples. Load and lost packets
 * only add to a sample, so the least one shows the distance. Pure: the time is an argument. One
 * thread at a time adds samples, and any thread reads.
 */
final class RoundTripTime {
  /** A sample counts for one to two windows. */
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(4);

  private long windowStartNanos;
  private long leastOfWindow = Long.MAX_VALUE;
  private volatile long nanos;

  /** Returns the estimate; 0 before the first sample. */
  long nanos() {
    return nanos;
  }

  void add(long sampleNanos, long nowNanos) {
    long sample = Math.max(1, sampleNanos);
    if (nanos == 0 || nowNanos - windowStartNanos >= WINDOW_NANOS) {
      nanos = Math.min(leastOfWindow, sample);
      leastOfWindow = sample;
      windowStartNanos = nowNanos;
    } else {
      nanos = Math.min(nanos, sample);
      leastOfWindow = Math.min(leastOfWindow, sample);
    }
  }
}
