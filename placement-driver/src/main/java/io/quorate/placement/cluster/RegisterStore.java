package io.quorate.placement.cluster;

import io.quorate.failure.Advice;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import java.util.Map;
import java.util.Optional;

/**
 * Registers a new store or updates the addresses of a known one. A store without an id receives the
 * next one. If its first response was lost, the same incarnation receives the same id again.
 *
 * @param store the id is {@link StoreId#NONE} for a new store; the state is ignored
 */
public record RegisterStore(StoreDescriptor store) implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    Optional<ProposalResult.Refused> malformed = malformed();
    if (malformed.isPresent()) {
      return new ReplayResult(image, malformed.get());
    }
    StoreId id = store.id();
    if (id.equals(StoreId.NONE)) {
      id = image.stores().values().stream()
          .filter(known -> known.incarnation() == store.incarnation())
          .map(StoreDescriptor::id)
          .findFirst()
          .orElse(StoreId.NONE);
      if (!id.equals(StoreId.NONE) && isRetired(image.stores(), id)) {
        return new ReplayResult(image, retired(id));
      }
    } else {
      Optional<ProposalResult.Refused> rejection = rejectUnknown(image.stores());
      if (rejection.isPresent()) {
        return new ReplayResult(image, rejection.get());
      }
    }
    Optional<ProposalResult.Refused> taken = addressTaken(image.stores(), id);
    if (taken.isPresent()) {
      return new ReplayResult(image, taken.get());
    }
    if (id.equals(StoreId.NONE)) {
      return admitted(image, new StoreId(image.lastStoreId() + 1), StoreDescriptor.State.UP);
    }
    StoreDescriptor known = image.stores().get(id);
    return admitted(image, id, known == null ? StoreDescriptor.State.UP : known.state());
  }

  private ReplayResult admitted(ClusterImage image, StoreId id, StoreDescriptor.State state) {
    StoreDescriptor admitted = new StoreDescriptor(
        id, store.incarnation(), store.clientAddress(), store.peerAddress(), store.labels(), state);
    return ReplayResult.given(image.withStore(admitted), id.value());
  }

  private Optional<ProposalResult.Refused> malformed() {
    if (store.incarnation() == 0) {
      return refused(
          ProposalResult.Reason.INVALID,
          "the request has no store incarnation: create one with the data directory");
    }
    if (store.clientAddress().isEmpty() || store.peerAddress().isEmpty()) {
      return refused(
          ProposalResult.Reason.INVALID,
          "the request lacks a store address: a client address and a peer address are required");
    }
    return Optional.empty();
  }

  /** Rejects a store whose id or incarnation is not the registered one. */
  private Optional<ProposalResult.Refused> rejectUnknown(Map<StoreId, StoreDescriptor> stores) {
    StoreDescriptor known = stores.get(store.id());
    if (known == null) {
      return refused(
          ProposalResult.Reason.UNKNOWN_STORE,
          "store " + store.id()
              + " does not belong to this cluster: set --pd to its own cluster, or give it a new --data-dir");
    }
    if (known.incarnation() != store.incarnation()) {
      return refused(
          ProposalResult.Reason.UNKNOWN_STORE,
          "store " + store.id()
              + " is registered with another incarnation: its data directory was replaced. "
              + Advice.NEW_DIRECTORY);
    }
    return isRetired(stores, store.id()) ? Optional.of(retired(store.id())) : Optional.empty();
  }

  private static boolean isRetired(Map<StoreId, StoreDescriptor> stores, StoreId id) {
    StoreDescriptor known = stores.get(id);
    return known != null && known.state() == StoreDescriptor.State.RETIRED;
  }

  private static ProposalResult.Refused retired(StoreId id) {
    return new ProposalResult.Refused(
        ProposalResult.Reason.UNKNOWN_STORE,
        "store " + id + " is retired, and can only join as a new store. " + Advice.NEW_DIRECTORY);
  }

  private Optional<ProposalResult.Refused> addressTaken(
      Map<StoreId, StoreDescriptor> stores, StoreId self) {
    for (StoreDescriptor other : stores.values()) {
      if (other.id().equals(self) || other.state() == StoreDescriptor.State.RETIRED) {
        continue;
      }
      for (String address : new String[] {store.clientAddress(), store.peerAddress()}) {
        if (address.equals(other.clientAddress()) || address.equals(other.peerAddress())) {
          return refused(
              ProposalResult.Reason.INVALID,
              "address " + address + " belongs to store " + other.id()
                  + ": give this store another --listen or " + "--peer-listen, or start store "
                  + other.id() + " with its own data directory");
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<ProposalResult.Refused> refused(
      ProposalResult.Reason reason, String message) {
    return Optional.of(new ProposalResult.Refused(reason, message));
  }
}
