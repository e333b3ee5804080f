package io.quorate.placement.cluster;

import io.quorate.placement.history.GcBarrier;

/**
 * Creates a GC barrier. Versions that are readable at or above the compacted revision were never
 * removed. So a barrier that is not below it protects complete data.
 *
 * <p>A restore or migration reads no history. Its barrier may lie lower, and then lowers PD's GC
 * safe point. Regions without writes have none of their own yet, so they accept old versions.
 */
public record SetGcBarrier(GcBarrier gcBarrier) implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    GcBarrier known = image.history().gcBarriers().get(gcBarrier.name());
    if (known != null) {
      // A retry of the same owner, or a name that is already in use.
      return known.owner().equals(gcBarrier.owner())
          ? ReplayResult.given(image, known.revision())
          : invalid(image, "a GC barrier named '" + gcBarrier.name() + "' already exists");
    }
    if (gcBarrier.name().isEmpty()
        || gcBarrier.name().length() > GcBarrier.MAX_TEXT
        || gcBarrier.owner().length() > GcBarrier.MAX_TEXT) {
      return invalid(
          image,
          "a GC barrier needs a name, and its texts may have at most this many characters: "
              + GcBarrier.MAX_TEXT);
    }
    if (gcBarrier.ttlMillis() < GcBarrier.MIN_TTL_MILLIS
        || gcBarrier.ttlMillis() > GcBarrier.MAX_TTL_MILLIS) {
      return invalid(
          image,
          "the TTL of a GC barrier must be " + GcBarrier.MIN_TTL_MILLIS + " to "
              + GcBarrier.MAX_TTL_MILLIS + " ms, not " + gcBarrier.ttlMillis());
    }
    if (image.history().gcBarriers().size() >= GcBarrier.MAX_BARRIERS) {
      return invalid(
          image, GcBarrier.MAX_BARRIERS + " GC barriers already exist: release one first");
    }
    boolean onlyStopsCollection =
        gcBarrier.isOfInboundCopy() && image.featureLevel() >= ReplayLevels.LASTING_COPIES;
    if (gcBarrier.revision() < image.marks().compacted() && !onlyStopsCollection) {
      return ReplayResult.refused(
          image,
          ProposalResult.Reason.COMPACTED,
          "etcdserver: mvcc: required revision has been compacted");
    }
    return ReplayResult.given(
        image.withHistory(image.history().with(gcBarrier)), gcBarrier.revision());
  }

  private static ReplayResult invalid(ClusterImage image, String reason) {
    return ReplayResult.refused(image, ProposalResult.Reason.INVALID, reason);
  }
}
