package io.quorate.health;

import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What would stop now if all processes of one zone failed. A zone is a value of the widest location
 * label, or else of the label "zone".
 *
 * @param zones in the order of their names; empty if no store has the label
 * @param includesPlacement whether the zones of all placement drivers are known
 */
public record ZoneFailures(List<Zone> zones, boolean includesPlacement) {
  private static final String UNLABELLED = "(none)";

  /**
   * One zone.
   *
   * @param regions the number of regions that have no majority without it
   * @param placement whether the placement drivers have none
   */
  public record Zone(String name, long regions, boolean placement) {
    public boolean mayFail() {
      return regions == 0 && !placement;
    }
  }

  static ZoneFailures of(
      ListStoresResponse cluster, Stores stores, RegionTotals regions, VoterGroup placement) {
    String label =
        cluster.getReplication().getLocationLabelsList().stream().findFirst().orElse("zone");
    Map<Long, String> ofStore = stores.ids().stream()
        .filter(id -> !stores.isGone(id))
        .collect(
            Collectors.toMap(id -> id, id -> stores.labels(id).getOrDefault(label, UNLABELLED)));
    if (ofStore.values().stream().allMatch(UNLABELLED::equals)) {
      return new ZoneFailures(List.of(), false);
    }
    Map<Long, String> ofMember = new HashMap<>();
    for (MemberStatus member : cluster.getPlacementMembersList()) {
      zoneAt(member.getAddress(), stores, ofStore)
          .ifPresent(zone -> ofMember.put(member.getMemberId(), zone));
    }
    boolean listed = !placement.voters().isEmpty();
    return new ZoneFailures(
        ofStore.values().stream()
            .distinct()
            .sorted()
            .map(zone -> new Zone(
                zone,
                regions.groups().filter(group -> needs(group, zone, ofStore)).count(),
                listed && needs(placement, zone, ofMember)))
            .toList(),
        listed && ofMember.keySet().containsAll(placement.voters()));
  }

  private static boolean needs(VoterGroup group, String zone, Map<Long, String> zones) {
    return group.reliable().stream()
            .filter(voter -> zone.equals(zones.get(voter)))
            .count()
        > group.spare();
  }

  /** A placement driver is in the zone of its server, or else in that of all stores on its host. */
  private static Optional<String> zoneAt(String address, Stores stores, Map<Long, String> zones) {
    Map<String, String> onHost = new HashMap<>();
    zones.forEach(
        (store, zone) -> onHost.put(stores.status(store).getStore().getPeerAddress(), zone));
    onHost.keySet().removeIf(other -> !host(other).equals(host(address)));
    return Set.copyOf(onHost.values()).size() == 1
        ? onHost.values().stream().findAny()
        : Optional.ofNullable(onHost.get(address));
  }

  private static String host(String address) {
    return address.substring(0, Math.max(0, address.lastIndexOf(':')));
  }
}
