package io.quorate.placement.cluster;

import io.quorate.proto.SettingsRecord;

/**
 * Replaces the settings of the cluster, unless they have changed since the leader decided. A
 * rebuild, which has none yet, may begin at any version.
 */
public record UpdateSettings(SettingsRecord settings) implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    return settings.getVersion() == image.settings().getVersion() + 1 || !image.isFounded()
        ? ReplayResult.done(image.withSettings(settings))
        : ReplayResult.refused(
            image,
            ProposalResult.Reason.STALE,
            "the settings were changed at the same time; retry");
  }
}
