package io.quorate.placement.cluster;

import io.quorate.placement.history.GcBarrier;

/**
 * Deletes a GC barrier that its owner released or that expired.
 *
 * @param renewals number of renewals when the barrier expired, so that a renewal in the meantime
 *     keeps it; -1 for a release
 */
public record DeleteGcBarrier(String name, long renewals) implements PlacementRecord {
  public static final long RELEASED = -1;

  @Override
  public ReplayResult replay(ClusterImage image) {
    GcBarrier known = image.history().gcBarriers().get(name);
    if (known == null) {
      return ReplayResult.given(image, 0);
    }
    if (renewals != RELEASED && renewals != known.renewals()) {
      return ReplayResult.refused(
          image, ProposalResult.Reason.STALE, "GC barrier '" + name + "' was renewed");
    }
    return ReplayResult.given(image.withHistory(image.history().without(name)), known.revision());
  }
}
