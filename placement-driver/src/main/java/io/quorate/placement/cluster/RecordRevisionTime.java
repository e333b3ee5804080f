package io.quorate.placement.cluster;

import io.quorate.placement.history.TimeMap;

/**
 * Records which revision was the newest at a given age of the cluster. A repeated or delayed record
 * has no effect.
 */
public record RecordRevisionTime(TimeMap.Sample sample) implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    TimeMap now = image.history().times().with(sample);
    return ReplayResult.done(image.withHistory(image.history().with(now)));
  }
}
