package io.quorate.placement.cluster;

import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;

/**
 * Changes the administrative state of a store: draining, maintenance, in service or retired. A
 * store can be retired only when it is draining and has no replicas.
 *
 * @param from state that the proposer has seen; the change is rejected if the current state differs
 * @param to new state
 */
public record ChangeStoreState(StoreId store, StoreDescriptor.State from, StoreDescriptor.State to)
    implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    StoreDescriptor known = image.stores().get(store);
    if (known == null) {
      return ReplayResult.refused(
          image,
          ProposalResult.Reason.UNKNOWN_STORE,
          "store " + store + " does not belong to this cluster");
    }
    if (known.state() == to) {
      return ReplayResult.done(image);
    }
    if (known.state() != from) {
      return ReplayResult.refused(
          image,
          ProposalResult.Reason.STALE,
          "store " + store + " is " + known.state() + ", not " + from);
    }
    if (!isAllowed()) {
      return ReplayResult.refused(
          image,
          ProposalResult.Reason.INVALID,
          "store " + store + " is " + from + " and cannot become " + to);
    }
    if (to == StoreDescriptor.State.RETIRED) {
      long left = image.regions().values().stream()
          .filter(region -> region.peerOn(store).isPresent())
          .count();
      if (left > 0) {
        return ReplayResult.refused(
            image,
            ProposalResult.Reason.STALE,
            "store " + store + " still has replicas of " + left + " regions");
      }
    }
    return ReplayResult.done(image.withStore(new StoreDescriptor(
        store,
        known.incarnation(),
        known.clientAddress(),
        known.peerAddress(),
        known.labels(),
        to)));
  }

  private boolean isAllowed() {
    return switch (from) {
      case UP -> to == StoreDescriptor.State.DRAINING || to == StoreDescriptor.State.MAINTENANCE;
      case DRAINING -> to == StoreDescriptor.State.UP || to == StoreDescriptor.State.RETIRED;
      case MAINTENANCE -> to == StoreDescriptor.State.UP;
      case RETIRED, DISCONNECTED, DOWN -> false;
    };
  }
}
