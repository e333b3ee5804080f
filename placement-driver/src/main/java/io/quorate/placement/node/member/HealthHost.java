package io.quorate.placement.node.member;

import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthTracker;
import io.quorate.health.PlacementVoters;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceSizes;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.placement.schedule.Setting;
import io.quorate.proto.BlockingBarrier;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.Replication;
import io.quorate.proto.ServerTable;
import io.quorate.proto.StoreHealthReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Evaluates the health of the cluster on PD's leader, and keeps the result for the heartbeats of
 * the stores. Thread-safe.
 */
public final class HealthHost {
  static final Duration PERIOD = Duration.ofSeconds(1);
  private static final StoreHealthReport NOT_EVALUATED = StoreHealthReport.getDefaultInstance();

  private final PlacementConfig config;
  private final PlacementGroup group;
  private final Supplier<List<MemberStatus>> members;

  private final Supplier<OptionalLong> restoreEpoch;
  private final Supplier<List<BlockingBarrier>> silentArchives;
  private volatile Map<Long, StoreHealthReport> reports = Map.of();

  private volatile boolean bootstrapped;
  private volatile Runnable refresh = () -> {};

  // Confined to the thread that calls check and publish.
  private final HealthTracker tracker = new HealthTracker();
  private Set<RegionId> leaderlessBefore = Set.of();

  /**
   * @param members returns the PD group as its leader sees it
   * @param restoreEpoch returns that of the server in which this member runs
   */
  public HealthHost(
      PlacementConfig config,
      PlacementGroup group,
      Supplier<List<MemberStatus>> members,
      Supplier<OptionalLong> restoreEpoch,
      Supplier<List<BlockingBarrier>> silentArchives) {
    this.config = config;
    this.group = group;
    this.members = members;
    this.restoreEpoch = restoreEpoch;
    this.silentArchives = silentArchives;
  }

  /** The periodic evaluation. */
  void check() {
    publish();
    leaderlessBefore = reports.isEmpty() ? Set.of() : tracker.leaderless();
  }

  /** Updates the health from the changes, and sends each store its report if that has changed. */
  void publish() {
    // Read first: a report must not name a later term than that of its evaluation.
    long term = group.log().leadership().term();
    // In this order: a cluster that counts as bootstrapped has regions.
    Optional<ListStoresResponse> cluster = listing();
    Optional<Map<Long, StoreHealthReport>> now = cluster.flatMap(stores -> group
        .registry()
        .takeRegionChanges()
        .map(changes -> tracker.update(stores, changes, leaderlessBefore, term)));
    bootstrapped =
        now.isPresent() && cluster.orElseThrow().getReplication().getBootstrapStores() == 0;
    Map<Long, StoreHealthReport> before = reports;
    reports = now.orElse(Map.of());
    reports.forEach((store, report) -> {
      if (!withoutSize(report).equals(withoutSize(before.getOrDefault(store, NOT_EVALUATED)))) {
        group.registry().order(new StoreId(store), List.of());
      }
    });
  }

  private static StoreHealthReport withoutSize(StoreHealthReport report) {
    return report.toBuilder().clearQuota().build();
  }

  /**
   * Reports that a store stops or has closed its stream. Others must not go on saying that they can
   * stop. Never blocks.
   */
  public void storeEnds() {
    refresh.run();
  }

  /**
   * Reports a heartbeat. A store that waits for its first verdict gets it at once, since it is not
   * ready before. Never blocks.
   */
  public void onHeartbeat(long store) {
    if (!bootstrapped || !reports.containsKey(store)) {
      refresh.run();
    }
  }

  /** Reports a change that a store should learn at once. Never blocks. */
  void publishSoon() {
    refresh.run();
  }

  /** @param wake runs {@link #publish} soon */
  void refreshWith(Runnable wake) {
    refresh = wake;
  }

  /** Returns the restore epoch of this member's server; empty if it has none. */
  public OptionalLong restoreEpoch() {
    return restoreEpoch.get();
  }

  /** Returns the archives of all namespaces that are not up to date. */
  public List<BlockingBarrier> silentArchives() {
    return silentArchives.get();
  }

  /** Returns the last result for a store. */
  public StoreHealthReport report(long store) {
    return reports.getOrDefault(store, NOT_EVALUATED);
  }

  /** Evaluates all regions now; empty if this member is not the leader. */
  Optional<ClusterHealth> evaluate() {
    // In this order: a cluster that counts as bootstrapped has regions.
    return listing()
        .flatMap(cluster ->
            group.registry().regionStates().map(regions -> new ClusterHealth(cluster, regions)));
  }

  /** Returns the processes as an operator sees them; empty if this member is not the leader. */
  public Optional<ListStoresResponse> listing() {
    return group.registry().stores().map(stores -> {
      ListStoresResponse.Builder cluster = ListStoresResponse.newBuilder().addAllStores(stores);
      describe(cluster, /* withPlacement= */ true);
      group
          .image()
          .namespaces()
          .table()
          .find(NamespaceKeys.DEFAULT)
          .filter(info -> NamespaceSizes.lowerQuota(info) > 0)
          .flatMap(info -> group.usage(List.of(info)))
          .ifPresent(usage -> cluster.setNamespace(usage.get(0)));
      return cluster.build();
    });
  }

  /** Adds to a listing of the stores what {@link ClusterHealth} needs besides them. */
  public void describe(ListStoresResponse.Builder cluster, boolean withPlacement) {
    ScheduleConfig schedule = group.settings().current().schedule();
    List<String> labels = schedule.names(Setting.LOCATION_LABELS);
    int levels = schedule.names(Setting.ISOLATION_LEVEL).stream()
        .mapToInt(level -> labels.indexOf(level) + 1)
        .sum();
    cluster.setReplication(Replication.newBuilder()
        .setMaxReplicas(schedule.count(Setting.MAX_REPLICAS))
        .addAllLocationLabels(labels)
        .addAllIsolationLabels(labels.subList(0, levels))
        .setBootstrapStores(group.image().isBootstrapped() ? 0 : config.bootstrapStores()));
    ClusterImage image = group.image();
    cluster.addAllServers(image.servers().getServersList());
    if (!group.image().epoch().isFirst()) {
      cluster.setEpoch(group.image().epoch().identity());
    }
    if (withPlacement) {
      addPlacement(cluster, image, members.get());
    }
  }

  /** Adds the PD group and its plan. The next change of the servers records a first plan. */
  static void addPlacement(
      ListStoresResponse.Builder cluster, ClusterImage image, List<MemberStatus> members) {
    cluster.addAllPlacementMembers(members);
    ServerTable table = image.servers();
    if (table.getServersCount() > 0) {
      cluster.setPlacementPlan(
          table.hasPlacement() ? table.getPlacement() : PlacementVoters.firstPlan(members));
    }
  }
}
