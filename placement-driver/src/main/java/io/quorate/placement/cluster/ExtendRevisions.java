package io.quorate.placement.cluster;

/**
 * Raises the upper bound of assigned revisions. The bound never decreases, so a repeated or delayed
 * record does no harm. The leader proposes it only in its own term.
 *
 * @param bound last revision that the leader may assign
 */
public record ExtendRevisions(long bound) implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    return ReplayResult.done(image.withRevisionBound(Math.max(bound, image.revisionBound())));
  }
}
