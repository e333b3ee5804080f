package io.quorate.region.command;

/**
 * Raises the region's GC safe point. Below it, versions that newer ones have replaced may be
 * removed. The new value depends only on replicated state, so all replicas refuse the same reads.
 * Versions written exactly at the safe point stay, since watches may start there, as in etcd.
 *
 * @param revision PD's GC safe point; the region's may remain below it
 */
public record AdvanceGcSafePoint(long revision) implements RegionEntry {
  /**
   * Returns the new GC safe point. It is at most one above the last applied revision: every later
   * write has a greater revision, so nothing can change below the safe point. It is also below the
   * least commit revision of every lock, so that a transaction in progress can still commit.
   *
   * @param lowestCommit least commit revision of all write locks
   */
  public long judge(long gcSafePoint, long lastRevision, long lowestCommit) {
    return Math.max(gcSafePoint, Math.min(reach(revision, lastRevision), lowestCommit - 1));
  }

  /**
   * Returns how far the safe point of a region can follow the target; 0 if nothing was ever
   * written.
   */
  public static long reach(long target, long lastRevision) {
    return lastRevision == 0 ? 0 : Math.min(target, lastRevision + 1);
  }

  @Override
  public Kind kind() {
    return Kind.ADVANCE_GC_SAFE_POINT;
  }
}
