package io.quorate.placement.recovery;

import io.quorate.model.GivenUp;
import io.quorate.model.LostAddress;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreDescriptor.State;
import io.quorate.placement.cluster.ChangeStoreState;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.cluster.RegisterStore;
import java.util.Optional;

/**
 * Removes a store permanently, in records that all versions of PD apply in the same way. The store
 * is marked, loses its addresses and is drained. Each step may be repeated. Stateless.
 */
public final class GiveUpStore {
  private GiveUpStore() {}

  /** Returns the next record; empty if the store is completely removed. */
  public static Optional<PlacementRecord> next(StoreDescriptor store) {
    if (store.state() == State.RETIRED) {
      return Optional.empty();
    }
    if (!GivenUp.isGivenUp(store)) {
      String nowhere = LostAddress.of(store.id());
      return Optional.of(new RegisterStore(new StoreDescriptor(
          store.id(), store.incarnation(), nowhere, nowhere, GivenUp.mark(store), store.state())));
    }
    return switch (store.state()) {
      case MAINTENANCE ->
        Optional.of(new ChangeStoreState(store.id(), State.MAINTENANCE, State.UP));
      case DRAINING, RETIRED -> Optional.empty();
      case UP, DISCONNECTED, DOWN ->
        Optional.of(new ChangeStoreState(store.id(), State.UP, State.DRAINING));
    };
  }
}
