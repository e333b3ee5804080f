package io.quorate.placement.schedule;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.model.GivenUp;
import io.quorate.model.KeyRange;
import io.quorate.model.LostAddress;
import io.quorate.model.StoreDescriptor;

/**
 * Decides when a draining store is retired. Pure.
 *
 * @hidden
 */
@Internal
public final class Retirement {
  private Retirement() {}

  /**
   * Returns whether the store is draining and no region needs it. A live store first deletes its
   * replicas.
   *
   * @param dead whether this leader has missed its heartbeats, rather than not received one yet
   */
  public static boolean isDue(StoreView store, ClusterView view, boolean dead) {
    if (!store.isDraining() || store.tally().replicas() > 0) {
      return false;
    }
    // After a rebuild of PD, a lost store may be a member of regions that no leader has reported.
    if (LostAddress.isLost(store.store().peerAddress()) && !knowsAllKeys(view)) {
      return false;
    }
    boolean neverReturns = store.isLeaving() || LostAddress.isLost(store.store().peerAddress());
    if ((neverReturns || (dead && knowsAllKeys(view))) && isRecoveryComplete(view)) {
      return true;
    }
    return store.liveness() == StoreDescriptor.State.DOWN
        || (store.held() == 0 && store.liveness() != StoreDescriptor.State.DISCONNECTED);
  }

  /** Until then a region without a leader may have other members than PD knows. */
  private static boolean isRecoveryComplete(ClusterView view) {
    return view.stores().stream()
        .noneMatch(store -> GivenUp.isGivenUp(store.store()) && store.tally().replicas() > 0);
  }

  private static boolean knowsAllKeys(ClusterView view) {
    Bytes next = Bytes.EMPTY;
    for (int i = 0; i < view.regionCount(); i++) {
      KeyRange range = view.region(i).descriptor().range();
      if (!range.start().equals(next)) {
        return false;
      }
      next = range.end();
    }
    return view.regionCount() > 0 && next.equals(Bytes.EMPTY);
  }
}
