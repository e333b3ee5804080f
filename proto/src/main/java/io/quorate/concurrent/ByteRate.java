package io.quorate.concurrent;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Calculates the delays that keep a data stream within a number of bytes per second. Callers pass the time.
 * Thread-safe.
 */
public final class ByteRate {
  /** Length of the burst that is allowed after an idle period. */
  private static final long BURST_NANOS = 50_000_000;

  private final double nanosPerByte;

  @GuardedBy("this")
  private long freeAtNanos = Long.MIN_VALUE;

  /** @param bytesPerSecond maximum rate; 0: no limit */
  public ByteRate(long bytesPerSecond) {
    this.nanosPerByte = bytesPerSecond == 0 ? 0 : 1e9 / bytesPerSecond;
  }

  /** Counts the bytes and returns the nanoseconds until they are within the rate. */
  public synchronized long take(long bytes, long nowNanos) {
    if (freeAtNanos == Long.MIN_VALUE || freeAtNanos - nowNanos < -BURST_NANOS) {
      freeAtNanos = nowNanos - BURST_NANOS;
    }
    freeAtNanos += (long) (bytes * nanosPerByte);
    return Math.max(0, freeAtNanos - nowNanos);
  }
}
