package io.quorate.raft.host.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Calculates the delays that keep a data stream within a number of bytes per second. Callers pass the time.
 * Thread-safe.
 */
final class ByteRate {
  /** Length of the burst that is allowed after an idle period. */
  private static final long BURST_NANOS = 50_000_000;

  private final double nanosPerByte;

  @GuardedBy("this")
  private long freeAtNanos = Long.MIN_VALUE;

  ByteRate(long bytesPerSecond) {
    this.nanosPerByte = 1e9 / bytesPerSecond;
  }

  /** Counts the bytes and returns the nanoseconds to wait before sending them. */
  synchronized long take(int bytes, long nowNanos) {
    if (freeAtNanos == Long.MIN_VALUE || freeAtNanos - nowNanos < -BURST_NANOS) {
      freeAtNanos = nowNanos - BURST_NANOS;
    }
    long wait = Math.max(0, freeAtNanos - nowNanos);
    freeAtNanos += (long) (bytes * nanosPerByte);
    return wait;
  }
}
