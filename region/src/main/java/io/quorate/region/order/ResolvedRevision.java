package io.quorate.region.order;

import io.quorate.model.Bytes;
import java.nio.ByteBuffer;

/**
 * A resolved revision: no commit at or below it will still appear in the region at this epoch
 * version, beyond what is applied at the index. It never expires. It holds on every replica that
 * has this epoch version and has applied the index. Pure.
 *
 * @param epochVersion version in the region's epoch
 * @param revision resolved revision; 0 resolves nothing
 * @param appliedIndex log index up to which a replica must have applied, so that it has all commits
 *     up to the revision
 * @param lastRevision greatest revision that the leader had applied when it determined the resolved
 *     revision
 */
public record ResolvedRevision(
    long epochVersion, long revision, long appliedIndex, long lastRevision) {
  public static final ResolvedRevision NOTHING = new ResolvedRevision(0, 0, 0, 0);

  private static final int BYTES = 4 * Long.BYTES;

  /**
   * Determines the resolved revision.
   *
   * @param current PD's revision, requested before leadership was confirmed; everything committed
   *     by the confirmation is applied
   * @param lowestInFlight lowest revision that a write in flight may get; {@code Long.MAX_VALUE}
   *     without one
   * @param lowestLock least commit revision of all write locks in the region;
   *     {@code Long.MAX_VALUE} without a lock
   */
  public static long decide(long current, long lowestInFlight, long lowestLock) {
    return Math.max(0, Math.min(current, Math.min(lowestInFlight, lowestLock) - 1));
  }

  /**
   * Returns the one with the greater epoch version, or with the greater revision if the versions
   * are equal.
   */
  public ResolvedRevision or(ResolvedRevision other) {
    if (other.epochVersion != epochVersion) {
      return other.epochVersion > epochVersion ? other : this;
    }
    return other.revision > revision ? other : this;
  }

  /** Returns the form in which a replica saves it. */
  public Bytes encode() {
    return Bytes.wrap(ByteBuffer.allocate(BYTES)
        .putLong(epochVersion)
        .putLong(revision)
        .putLong(appliedIndex)
        .putLong(lastRevision)
        .array());
  }

  /** Returns the saved resolved revision; {@link #NOTHING} if the bytes are none. */
  public static ResolvedRevision decode(Bytes saved) {
    if (saved.length() != BYTES) {
      return NOTHING;
    }
    ByteBuffer numbers = ByteBuffer.wrap(saved.unsafeArray());
    return new ResolvedRevision(
        numbers.getLong(), numbers.getLong(), numbers.getLong(), numbers.getLong());
  }
}
