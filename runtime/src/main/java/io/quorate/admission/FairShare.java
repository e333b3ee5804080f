package io.quorate.admission;

import io.quorate.api.Internal;

/**
 * The rule by which every limit of a process divides among the tenants that use it. A sixteenth is
 * reserved for the operator and for health checks. A tenant may hold three times what it leaves
 * free of the rest. So a single tenant gets 70 % of the limit, busy tenants approach equal parts,
 * and each leaves something for the next. These are the dynamic thresholds of Choudhury and Hahne.
 * Pure.
 *
 * @hidden
 */
@Internal
public final class FairShare {
  private static final int RESERVE_PARTS = 16;
  private static final int HELD_PER_FREE = 3;

  private FairShare() {}

  /** Returns the part of a limit that no tenant gets. */
  public static long reserve(long limit) {
    return limit / RESERVE_PARTS;
  }

  /**
   * Returns how much more a tenant may take; negative if it holds more than its share.
   *
   * @param used by all together
   * @param held by this tenant
   */
  public static long available(long limit, long used, long held) {
    long free = limit - reserve(limit) - used;
    // The greatest x with held + x <= HELD_PER_FREE * (free - x), without an overflow.
    return free - Math.floorDiv(free + held + HELD_PER_FREE, HELD_PER_FREE + 1);
  }
}
