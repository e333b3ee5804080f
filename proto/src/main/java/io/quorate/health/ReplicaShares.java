package io.quorate.health;

import io.quorate.model.StoreId;
import io.quorate.proto.Replication;
import io.quorate.proto.ServerMember.Role;
import java.util.List;

/**
 * Finds the regions that lack a replica, and the stores that they wait for. A store holds its share
 * when no region waits for it. A replica on a store that has just stopped is not missing: PD waits
 * for its return. Immutable.
 */
final class ReplicaShares {
  private final Stores stores;
  private final List<String> isolation;
  private final int maxReplicas;
  private final List<Long> candidates;

  ReplicaShares(Stores stores, Replication replication) {
    this.stores = stores;
    this.isolation = replication.getIsolationLabelsList();
    this.maxReplicas = replication.getMaxReplicas();
    this.candidates = stores.ids().stream().filter(stores::isInService).toList();
  }

  /** Returns the stores that the region waits for. */
  List<Long> awaited(RegionState region) {
    List<Long> voters =
        region.voters().stream().map(peer -> peer.store().value()).toList();
    // The old machine of a moved member is switched off as soon as the new one is ready.
    List<Long> lasting = voters.stream()
        .filter(store -> !stores.isLost(store) && stores.role(store) != Role.REPLACED)
        .toList();
    List<Long> awaited = lasting.size() >= maxReplicas
        ? List.of()
        : candidates.stream()
            .filter(store -> !voters.contains(store) && isFarEnough(store, lasting))
            .filter(store -> stores.role(store) != Role.LEARNER || !hasCopy(region, store))
            .toList();
    // A lost voter still counts for the majority, so the others cannot spare one.
    return awaited.isEmpty() && hasSurplusVoter(voters, lasting) ? lasting : awaited;
  }

  private boolean hasSurplusVoter(List<Long> voters, List<Long> lasting) {
    return lasting.size() < voters.size()
        && ((maxReplicas > 0 && lasting.size() >= maxReplicas)
            || voters.stream().anyMatch(store -> stores.role(store) == Role.REPLACED));
  }

  private static boolean hasCopy(RegionState region, long store) {
    return region.led()
        && region
            .descriptor()
            .peerOn(new StoreId(store))
            .filter(region::isCaughtUp)
            .isPresent();
  }

  private boolean isFarEnough(long store, List<Long> others) {
    return isolation.isEmpty()
        || others.stream().noneMatch(other -> location(other).equals(location(store)));
  }

  private List<String> location(long store) {
    return isolation.stream()
        .map(label -> stores.labels(store).getOrDefault(label, ""))
        .toList();
  }
}
