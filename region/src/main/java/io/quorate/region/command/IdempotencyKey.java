package io.quorate.region.command;

/**
 * Identifies a write, so that a client can retry it without executing it twice.
 *
 * @param client random id of the client process; 0 means no key
 * @param sequence sequence number of the client, never used for another write; 0 means no key
 * @param after a revision assigned before the write was first sent; the write is applied at a
 *     greater revision or not at all
 * @param repeated whether the write was sent before, with an outcome that the client does not know
 * @param lasting whether the key expires only with the GC safe point, and not after {@link #WINDOW}
 *     revisions
 */
public record IdempotencyKey(
    long client, long sequence, long after, boolean repeated, boolean lasting) {
  /** Used for writes that are never retried. */
  public static final IdempotencyKey NONE = new IdempotencyKey(0, 0, 0, false);

  /**
   * Number of revisions after which a key that is not {@link #lasting} expires. Part of rule
   * version 2. It limits the cost of the lookup for a client that was idle, whose first attempt is
   * then repeated with a newer revision.
   */
  public static final long WINDOW = 1_000_000;

  public IdempotencyKey {
    if (after < 0) {
      throw new IllegalArgumentException(
          "an idempotency key needs a revision of 0 or more, not " + after);
    }
  }

  public IdempotencyKey(long client, long sequence, long after, boolean repeated) {
    this(client, sequence, after, repeated, /* lasting= */ false);
  }

  /**
   * Returns this key as a leader proposes it.
   *
   * @param lastingFrom revision from which all replicas keep their dedupe records until the GC safe
   *     point
   */
  public IdempotencyKey proposed(long lastingFrom) {
    return repeated && after >= lastingFrom
        ? new IdempotencyKey(client, sequence, after, repeated, /* lasting= */ true)
        : this;
  }

  /** Returns whether an earlier attempt may no longer be found in a region with this state. */
  public boolean isExpired(long gcSafePoint, long lastRevision) {
    return after < (lasting ? lastingHorizon(gcSafePoint) : horizon(gcSafePoint, lastRevision));
  }

  /** Returns the oldest {@link #after} of a {@link #lasting} key that has not expired. */
  public static long lastingHorizon(long gcSafePoint) {
    return gcSafePoint - 1;
  }

  public boolean isPresent() {
    return client != 0 && sequence != 0;
  }

  /**
   * Returns the oldest {@link #after} of any other key that has not expired. Versions written
   * exactly at the GC safe point still exist, therefore the result may be one below it.
   */
  public static long horizon(long gcSafePoint, long lastRevision) {
    return Math.max(lastingHorizon(gcSafePoint), lastRevision - WINDOW);
  }
}
