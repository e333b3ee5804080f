package io.quorate.datamove.backup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Limits the average data rate. Thread-safe. The clock is a parameter. */
final class RateLimiter {
  private final long bytesPerSecond;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private long free;

  /**
   * @param bytesPerSecond maximum rate; 0: no limit
   */
  RateLimiter(long bytesPerSecond, LongSupplier nanoTime) {
    this.bytesPerSecond = bytesPerSecond;
    this.nanoTime = nanoTime;
    this.free = nanoTime.getAsLong();
  }

  /** Records processed bytes. Returns how many nanoseconds to wait before the next ones. */
  synchronized long done(long bytes) {
    if (bytesPerSecond == 0) {
      return 0;
    }
    long now = nanoTime.getAsLong();
    free = Math.max(free, now) + bytes * TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
    return free - now;
  }
}
