package io.quorate.region.split;

import java.time.Duration;

/**
 * Limits the scans for split keys to a fifth of a store's time. Regions that grow evenly become due together, and their scans would compete
 * with requests for minutes. Pure. Not thread-safe.
 */
public final class ScanPacer {
  private static final int PERIOD_PER_SCAN_TIME = 5;

  /** Short scans, as in a young cluster, run without a pause. */
  private static final long BURST_NANOS = Duration.ofSeconds(15).toNanos();

  private long paidAtNanos;

  public ScanPacer(long nowNanos) {
    this.paidAtNanos = nowNanos;
  }

  public boolean permitsScan(long nowNanos) {
    return paidAtNanos - nowNanos <= BURST_NANOS;
  }

  public void onScanned(long startNanos, long endNanos) {
    long debt = Math.max(0, paidAtNanos - startNanos);
    paidAtNanos = startNanos + debt + PERIOD_PER_SCAN_TIME * (endNanos - startNanos);
  }
}
