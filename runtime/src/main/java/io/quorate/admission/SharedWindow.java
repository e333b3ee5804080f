package io.quorate.admission;

import java.util.List;

/**
 * The cost that each of several tenants may have in progress. It narrows while light tenants are
 * slow beside a heavy one, since their requests wait for its work in the later stages. Not
 * thread-safe.
 */
final class SharedWindow {
  private static final long SLOW_NANOS = 5_000_000;

  /** A light tenant takes at most this fraction of what the heaviest takes. */
  private static final int LIGHT_DIVISOR = 8;

  /**
   * A slow disk also makes requests slow. The heavy tenant then keeps this fraction of the window.
   */
  private static final int MIN_SIZE_DIVISOR = 4;

  private static final int MIN_REQUESTS = 3;
  private static final int GROWTH_DIVISOR = 32;

  /** The requests of one tenant that have ended in a tick. */
  static final class Served {
    private long cost;
    private long requests;
    private long nanos;

    void add(long requestCost, long nanosInProgress) {
      cost += requestCost;
      requests++;
      nanos += nanosInProgress;
    }
  }

  private final long max;
  private long size;

  SharedWindow(long max) {
    this.max = max;
    this.size = max;
  }

  /**
   * Returns the window for requests of this cost. It does not narrow to fewer than can fill the
   * stages of a write.
   */
  long size(long requestCost) {
    return Math.min(max, Math.max(size, MIN_REQUESTS * requestCost));
  }

  void advance(List<Served> tenants, long ticks) {
    long heaviest = tenants.stream().mapToLong(served -> served.cost).max().orElse(0);
    long excessNanos = tenants.stream()
        .filter(served -> served.cost <= heaviest / LIGHT_DIVISOR)
        .mapToLong(served -> served.nanos - served.requests * SLOW_NANOS)
        .sum();
    size = excessNanos > 0 && ticks == 1
        ? Math.max(max / MIN_SIZE_DIVISOR, size / 2)
        : Math.min(max, size + ticks * (max / GROWTH_DIVISOR));
  }
}
