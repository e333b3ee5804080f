package io.quorate.health;

import io.quorate.model.RegionId;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.Replication;
import io.quorate.proto.StoreHealthReport;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Produces the same reports as {@link ClusterHealth#reports} from the changes of the regions. It
 * evaluates all regions only when the state of a store changes. Not thread-safe.
 */
public final class HealthTracker {
  private RegionTotals totals = new RegionTotals(
      new Stores(ListStoresResponse.getDefaultInstance()),
      Replication.getDefaultInstance(),
      List.of());

  /**
   * Applies the changes, and returns the report of each store by its id.
   *
   * @param leaderlessBefore {@link #leaderless} at the previous periodic evaluation
   * @param term that of the evaluating leader
   */
  public Map<Long, StoreHealthReport> update(
      ListStoresResponse cluster,
      RegionChanges changes,
      Set<RegionId> leaderlessBefore,
      long term) {
    Stores stores = new Stores(cluster);
    if (changes.complete()) {
      totals = new RegionTotals(stores, cluster.getReplication(), changes.regions());
    } else {
      totals = totals.withStores(stores, cluster.getReplication());
      changes.removed().forEach(totals::remove);
      changes.regions().forEach(totals::put);
    }
    Majorities majorities = new Majorities(stores, cluster.getPlacementMembersList(), totals);
    return new StoreHealthReports(cluster, totals, majorities).byStore(leaderlessBefore, term);
  }

  /** Returns the regions that had no leader at the last update. */
  public Set<RegionId> leaderless() {
    return totals.leaderless();
  }
}
