package io.quorate.placement.cluster;

import io.quorate.placement.history.GcBarrier;

/**
 * Renews a GC barrier for its full time to live. It is a log record so that every later leader also
 * counts the time from the renewal.
 */
public record RenewGcBarrier(String name) implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    GcBarrier known = image.history().gcBarriers().get(name);
    return known == null
        ? ReplayResult.refused(
            image,
            ProposalResult.Reason.STALE,
            "no GC barrier is named '" + name + "': it expired or was released")
        : ReplayResult.given(
            image.withHistory(image.history().with(known.renewed())), known.revision());
  }
}
