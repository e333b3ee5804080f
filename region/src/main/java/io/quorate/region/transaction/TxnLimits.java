package io.quorate.region.transaction;

/** Limits for transactions over several regions, per region. */
public final class TxnLimits {
  /** Maximum number of locks. Beyond it, prewrites are rejected with ServerBusy. */
  public static final int MAX_LOCKS = 100_000;

  /** Maximum number of transaction records. Beyond it, prewrites are rejected with ServerBusy. */
  public static final int MAX_RECORDS = 100_000;

  /** Maximum lifetime of a transaction without a heartbeat, in milliseconds. */
  public static final int MAX_TTL_MILLIS = 60_000;

  /** Maximum number of ranges that describe what a transaction locks. */
  public static final int MAX_SPANS = 1024;

  /** Maximum number of locks in one scan response. */
  public static final int MAX_SCANNED = 10_000;

  public static final int DEFAULT_SCANNED = 1000;

  /**
   * Maximum distance of a revision that a trusted caller names above the newest one known to the
   * store. If it is exceeded, the store checks with the oracle whether the revision was assigned.
   */
  public static final long MAX_AHEAD = 1 << 16;

  private TxnLimits() {}
}
