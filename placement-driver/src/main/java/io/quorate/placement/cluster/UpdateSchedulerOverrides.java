package io.quorate.placement.cluster;

/**
 * Replaces the settings of administrators for the schedulers. Only the leader proposes it, so no
 * update is lost.
 */
public record UpdateSchedulerOverrides(SchedulerOverrides overrides) implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    return ReplayResult.done(image.withPlanning(overrides));
  }
}
