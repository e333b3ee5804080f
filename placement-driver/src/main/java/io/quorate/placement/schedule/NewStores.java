package io.quorate.placement.schedule;

import io.quorate.api.Internal;
import io.quorate.model.StoreId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Lets an empty store take its share without the default store limits. Those count replicas a
 * minute, and so would let idle disks wait; the {@link CopySlots} still bound the copies. A limit
 * that an operator has set stays in force. Also marks the store as new, so that balancing fills it
 * at once to well within the tolerance. Belongs to one term of PD's leader. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class NewStores {
  /** A store has its share when its number of replicas has not grown for this time. */
  private static final long FILLED_AFTER_NANOS = Duration.ofMinutes(1).toNanos();

  private record Fill(int replicas, long sinceNanos) {}

  private final Map<StoreId, Fill> filling = new HashMap<>();

  /** Records the stores of the view, and returns it with the limits that apply to them. */
  public synchronized ClusterView lift(ClusterView view, ScheduleConfig config) {
    record(view);
    if (filling.isEmpty()) {
      return view;
    }
    boolean adds = !config.isGiven(Setting.STORE_LIMIT_ADD_PEER);
    // The limits of the other targets still bound all other moves.
    boolean removes = !config.isGiven(Setting.STORE_LIMIT_REMOVE_PEER)
        && filling.values().stream().anyMatch(fill -> fill.replicas() > 0);
    StoreView[] stores = view.storesCopy();
    for (int i = 0; i < stores.length; i++) {
      StoreView.Quota quota = stores[i].quota();
      stores[i] = stores[i].with(
          new StoreView.Quota(
              adds && filling.containsKey(stores[i].id())
                  ? StoreView.Quota.FREE.add()
                  : quota.add(),
              removes ? StoreView.Quota.FREE.remove() : quota.remove(),
              quota.leaderShare(),
              quota.slots(),
              filling.containsKey(stores[i].id())),
          stores[i].tally());
    }
    return view.with(stores, view.busy());
  }

  private void record(ClusterView view) {
    long now = view.nowNanos();
    for (StoreView store : view.stores()) {
      int replicas = store.tally().replicas();
      Fill before = filling.get(store.id());
      if (!store.isMeantToServe() || store.isGivenUp()) {
        filling.remove(store.id());
      } else if (replicas == 0 || (before != null && replicas > before.replicas())) {
        filling.put(store.id(), new Fill(replicas, now));
      } else if (before != null && now - before.sinceNanos() >= FILLED_AFTER_NANOS) {
        filling.remove(store.id());
      }
    }
  }
}
