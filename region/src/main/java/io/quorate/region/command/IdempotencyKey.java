package io.quorate.region.command;

/**
 * Identifies a write, so that a client can retry it without executing it twice.
 *
 * @param client random id of the client process; 0 means no key
 * @param sequence sequence number of the client, never used for another write; 0 means no key
 * @param after a revision assigned before the write was first sent; the write is applied at a greater revision or not
 *     at all
 * @param repeated whether the write was sent before, with an outcome that the client does not know
 */
public record IdempotencyKey(long client, long sequence, long after, boolean repeated) {
  /** Used for writes that are never retried. */
  public static final IdempotencyKey NONE = new IdempotencyKey(0, 0, 0, false);

  /**
   * Number of revisions after which an idempotency key expires, whatever the GC safe point is. Part of rule version 2.
   * Limits the cost of one lookup and the number of {@linkplain DedupeView dedupe records}.
   */
  public static final long WINDOW = 1_000_000;

  public IdempotencyKey {
    if (after < 0) {
      throw new IllegalArgumentException(
          "an idempotency key needs a revision of 0 or more, not " + after);
    }
  }

  public boolean isPresent() {
    return client != 0 && sequence != 0;
  }

  /** @deprecated use {@link #isPresent} */
  @Deprecated
  public boolean isNamed() {
    return isPresent();
  }

  /**
   * Returns the oldest {@link #after} of a key that has not expired. Versions written exactly at the GC safe point
   * still exist, therefore the result may be one below it.
   */
  public static long horizon(long gcSafePoint, long lastRevision) {
    return Math.max(gcSafePoint - 1, lastRevision - WINDOW);
  }
}
