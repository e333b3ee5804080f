package io.quorate.placement.cluster;

/**
 * Raises the cluster's feature level for good. Builds that do not support the level cannot read
 * this record, so it is proposed only when all processes support it ({@link FeatureLevelRule}).
 *
 * @param level above the present one
 */
public record RaiseFeatureLevel(long level) implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    return !image.isFounded() || level <= image.featureLevel()
        ? ReplayResult.refused(
            image,
            ProposalResult.Reason.STALE,
            "the feature level is " + image.featureLevel() + " already")
        : ReplayResult.done(image.withFeatureLevel(level));
  }
}
