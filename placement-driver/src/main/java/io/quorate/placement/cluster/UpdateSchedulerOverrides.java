package io.quorate.placement.cluster;

/**
 * Replaces the settings of administrators for the schedulers. Only the leader proposes it, so no
 * update is lost.
 */
public record UpdateSchedulerOverrides(SchedulerOverrides notes) implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    return ReplayResult.done(image.withPlanning(notes));
  }
}
