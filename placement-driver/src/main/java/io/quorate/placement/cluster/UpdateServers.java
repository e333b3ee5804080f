package io.quorate.placement.cluster;

import io.quorate.proto.ServerTable;

/**
 * Replaces the table of servers. The leader decides a change from heartbeats, which are not in the
 * log. So the record only checks that the table has not changed since.
 */
public record UpdateServers(ServerTable table) implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    return table.getVersion() == image.servers().getVersion() + 1
        ? ReplayResult.done(image.withServers(table))
        : ReplayResult.refused(
            image, ProposalResult.Reason.STALE, "the servers were changed at the same time; retry");
  }
}
