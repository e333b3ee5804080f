package io.quorate.health;

import io.quorate.model.StoreNames;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.StoreHealthReport;
import io.quorate.proto.StoreStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The health of a cluster, as a function of what PD's leader knows. PD sends each store its part,
 * and commands and the console evaluate the same listing themselves. Immutable.
 */
public final class ClusterHealth {
  private final ListStoresResponse cluster;
  private final List<RegionState> regions;
  private final Stores stores;
  private final Majorities majorities;
  private final RegionTotals totals;

  /**
   * @param regions all regions that the caller may see; none before the cluster has its first ones
   */
  public ClusterHealth(ListStoresResponse cluster, List<RegionState> regions) {
    this.cluster = cluster;
    this.regions = List.copyOf(regions);
    this.stores = new Stores(cluster);
    this.totals = new RegionTotals(stores, cluster.getReplication(), regions);
    this.majorities = new Majorities(stores, cluster.getPlacementMembersList(), totals);
  }

  public ListStoresResponse cluster() {
    return cluster;
  }

  public List<RegionState> regions() {
    return regions;
  }

  public Majorities majorities() {
    return majorities;
  }

  public ZoneFailures zoneFailures() {
    return ZoneFailures.of(cluster, stores, totals, majorities.placement());
  }

  /** Returns what needs attention, the worst first. */
  public List<Problem> problems() {
    List<Problem> found = Stream.concat(
            DivergedProcesses.of(cluster, stores),
            Problems.of(cluster, stores, regions, totals).stream())
        .toList();
    boolean explained = found.stream()
        .anyMatch(problem -> !problem.early() && problem.severity() != Problem.Severity.NOTICE);
    StoreNames names = new StoreNames(cluster.getStoresList());
    return Stream.concat(found.stream(), tolerance().problem(explained).stream())
        .map(problem -> new Problem(
            problem.severity(), names.addTo(problem.message()), problem.command(), problem.early()))
        .sorted(Comparator.comparing(Problem::severity))
        .toList();
  }

  /** Returns whether a further store would help, and why; empty while the stores suffice. */
  public Optional<String> capacity() {
    return Optional.of(cluster.getCapacity().getText())
        .filter(text -> !text.isEmpty())
        .map(new StoreNames(cluster.getStoresList())::addTo);
  }

  /** Returns how many failures of any processes the cluster is meant to survive. */
  public int failuresIntended() {
    return tolerance().intended();
  }

  private Tolerance tolerance() {
    return new Tolerance(cluster, majorities, new PlacementVoters(cluster));
  }

  /** Returns whether all keys are served, and all processes and replicas are in place. */
  public boolean isHealthy() {
    return problems().stream().allMatch(Problem::early);
  }

  /** Returns the severity of the worst problem, or {@code ok}. */
  public String state() {
    return problems().stream()
        .findFirst()
        .map(worst -> worst.severity().name().toLowerCase(Locale.ROOT))
        .orElse("ok");
  }

  /** Describes the cluster in one sentence. */
  public String summary() {
    if (isStarting()) {
      return "The cluster is starting.";
    }
    List<StoreStatus> members = stores();
    long up = members.stream()
        .filter(store -> stores.isRunning(store.getStore().getStoreId()))
        .count();
    long led = regions.stream().filter(RegionState::led).count();
    return share(up, members.size(), "store") + " up, " + share(led, regions.size(), "region")
        + " with a leader.";
  }

  private static String share(long some, long all, String what) {
    String noun = what + (all == 1 ? "" : "s");
    return some == all ? all + " " + noun : some + " of " + all + " " + noun;
  }

  /** Returns the stores that belong to the cluster: neither retired nor replaced. */
  public List<StoreStatus> stores() {
    return stores.ids().stream()
        .filter(id -> !stores.isGone(id))
        .map(stores::status)
        .toList();
  }

  /** Returns whether the store responds and has caught up since its start. */
  public boolean isReliable(long store) {
    return stores.isReliable(store);
  }

  /** Returns the number of regions that wait for a replica on the store. */
  public int missingReplicas(long store) {
    return totals.missing(store);
  }

  /** Returns whether the cluster still waits for the stores of its first regions. */
  public boolean isStarting() {
    return cluster.getReplication().getBootstrapStores() > 0;
  }

  /**
   * Returns the part of each store, by its id.
   *
   * @param before the previous evaluation. A region is unavailable only if it had no leader then,
   *     too: a transfer takes a moment
   * @param term that of the evaluating leader
   */
  public Map<Long, StoreHealthReport> reports(Optional<ClusterHealth> before, long term) {
    return new StoreHealthReports(cluster, totals, majorities)
        .byStore(before.map(health -> health.totals.leaderless()).orElseGet(Set::of), term);
  }
}
