package io.quorate.region.serve;

import io.quorate.region.storage.KeySizeHistogram;
import io.quorate.region.storage.RegionStore;
import java.util.concurrent.atomic.LongAdder;

/**
 * Estimates the number of keys of a replica. The base is measured by a scan or extrapolated from a
 * sample; apply updates it. Only the apply thread updates it; reads are thread-safe and may block
 * briefly on disk I/O.
 */
final class SizeEstimate {
  /** Number of versions in a sample. */
  private static final int SAMPLE = 2000;

  private static final long UNKNOWN = -1;

  private final RegionStore store;
  private final LongAdder createdKeys = new LongAdder();
  private volatile long base = UNKNOWN;

  SizeEstimate(RegionStore store) {
    this.store = store;
  }

  /** Adds the number of created keys, minus the number of deleted ones. */
  void changed(long keys) {
    createdKeys.add(keys);
  }

  /**
   * Discards the estimate after the range has changed. The next call of {@link #keys} takes a new
   * sample.
   */
  void forget() {
    base = UNKNOWN;
  }

  long keys() {
    if (base == UNKNOWN) {
      learn(store.measure(SAMPLE), store.approximateBytes());
    }
    return Math.max(0, base + createdKeys.sum());
  }

  /** Sets the base from a scan. */
  void learn(KeySizeHistogram seen, long approximateBytes) {
    long keys = seen.whole() || seen.storedBytes() == 0
        ? seen.keys()
        : Math.max(
            seen.keys(), (long) ((double) seen.keys() * approximateBytes / seen.storedBytes()));
    // Writes applied during the scan may be counted twice or not at all. An estimate tolerates
    // this.
    base = keys - createdKeys.sum();
  }
}
