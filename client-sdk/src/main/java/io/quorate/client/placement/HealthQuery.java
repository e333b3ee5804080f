package io.quorate.client.placement;

import io.quorate.api.Internal;
import io.quorate.health.ClusterHealth;
import io.quorate.health.RegionState;
import io.quorate.model.PlacementTraffic;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.PlacementMember;
import java.util.List;

/**
 * Reads the health of a cluster from PD's leader. Stateless.
 *
 * @hidden
 */
@Internal
public final class HealthQuery {
  private HealthQuery() {}

  /** Reads all regions that the client may see. Blocks. */
  public static ClusterHealth request(PlacementClient placement) {
    MembersResponse members = placement.awaitMembers().join();
    return request(
        placement,
        members,
        members.getBootstrapped() ? placement.listAllRegions().join() : List.of());
  }

  /** Same, for a caller that has just read the PD members and the regions. Blocks. */
  public static ClusterHealth request(
      PlacementClient placement, MembersResponse members, List<Located> regions) {
    ListStoresResponse.Builder cluster = placement.stores().join().toBuilder();
    if (!cluster.hasReplication()) {
      addMembersOfOlderVersion(cluster, members, placement.unavailableMembers().join());
    }
    if (!members.getBootstrapped()) {
      // Also if it was bootstrapped since: the caller has no regions.
      cluster.getReplicationBuilder().setBootstrapStores(members.getBootstrapStores());
    }
    return new ClusterHealth(
        cluster.build(),
        regions.stream()
            .map(region -> new RegionState(
                region.region(),
                region.down(),
                region.pending(),
                region.isLed(),
                region.isReadOnly()))
            .toList());
  }

  private static void addMembersOfOlderVersion(
      ListStoresResponse.Builder cluster, MembersResponse members, List<Long> unavailable) {
    for (PlacementMember member : members.getMembersList()) {
      long id = member.getMemberId();
      boolean abstains = cluster.getMemberDisksList().stream()
          .anyMatch(disk -> disk.getMemberId() == id && (disk.getJoining() || disk.getStalled()));
      cluster.addPlacementMembers(MemberStatus.newBuilder()
          .setMemberId(id)
          .setAddress(PlacementTraffic.peerAddress(member))
          .setRole(MemberStatus.Role.VOTER)
          .setUp(!unavailable.contains(id) && !abstains));
    }
  }
}
