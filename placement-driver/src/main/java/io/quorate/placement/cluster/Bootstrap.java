package io.quorate.placement.cluster;

import java.util.List;

/**
 * Creates all first regions at once. It is rejected if regions exist, or if ids were allocated
 * since it was planned.
 *
 * @param idsBefore last allocated id when the bootstrap was planned
 * @param idsAfter last allocated id after the bootstrap
 * @param regions cover the whole user keyspace without gaps or overlaps
 */
public record Bootstrap(long idsBefore, long idsAfter, List<BootstrapRegion> regions)
    implements PlacementRecord {
  public Bootstrap {
    regions = List.copyOf(regions);
  }

  @Override
  public ReplayResult replay(ClusterImage image) {
    if (image.isBootstrapped()) {
      return ReplayResult.refused(
          image, ProposalResult.Reason.STALE, "the first regions exist already");
    }
    if (image.lastId() != idsBefore) {
      return ReplayResult.refused(
          image,
          ProposalResult.Reason.STALE,
          "the bootstrap was planned from id " + idsBefore + ", but id " + image.lastId()
              + " is already allocated");
    }
    for (BootstrapRegion region : regions) {
      boolean known = region.descriptor().peers().stream()
          .allMatch(peer -> image.stores().containsKey(peer.store()));
      if (!known) {
        return ReplayResult.refused(
            image,
            ProposalResult.Reason.STALE,
            "a store of " + region.descriptor() + " is not registered");
      }
    }
    return ReplayResult.done(image.bootstrapped(regions, idsAfter));
  }
}
