package io.quorate.placement.node.recovery;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.health.RegionState;
import io.quorate.model.GivenUp;
import io.quorate.model.KeyRange;
import io.quorate.model.LostAddress;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.recovery.ElectionDiagnostics;
import io.quorate.placement.recovery.RecoveryPlanner;
import io.quorate.placement.recovery.StoredKeys;
import io.quorate.placement.recovery.StuckRegion;
import io.quorate.placement.recovery.Survivor;
import io.quorate.placement.registry.ClusterInfo;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.proto.PlacementCommand;
import io.quorate.proto.ReplicaReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers regions that lost the majority of their replicas. An administrator decides which stores
 * are lost, and PD's log records it. The other data is only in the leader's memory. The leader
 * requests reports from the surviving stores. It then sends the best survivor of each region the
 * command to continue, until a heartbeat confirms it.
 *
 * <p>Active only on the leader. Thread-safe; never blocks.
 */
public final class RecoveryHost {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryHost.class);

  /** How long reports are requested after an administrator displayed the recovery state. */
  private static final long INTEREST_NANOS = Duration.ofSeconds(15).toNanos();

  /** Older reports are discarded as outdated. */
  private static final long REPORT_AGE_NANOS = Duration.ofSeconds(10).toNanos();

  private static final long ROUND_NANOS = Duration.ofSeconds(1).toNanos();

  /** Maximum number of regions that one store is told to recover in one round. */
  private static final int ORDERS_MAX = 500;

  private static final int UNLISTED_MAX = 1_000;

  /** Maximum number of inquiries that wait. Further ones get the reports that have arrived. */
  private static final int INQUIRIES_MAX = 64;

  private static final Duration INQUIRY_TIMEOUT = Duration.ofSeconds(4);

  private final Set<Inquiry> inquiries = ConcurrentHashMap.newKeySet();
  private final PlacementGroup group;
  private final EpochHost epochs;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private final Map<RegionId, Map<StoreId, Report>> reports = new HashMap<>();

  @GuardedBy("this")
  private Set<StoreId> suspected = Set.of();

  @GuardedBy("this")
  private long wantedUntil;

  @GuardedBy("this")
  private long roundAt;

  private record Report(Optional<Survivor> survivor, ReplicaReport message, long atNanos) {}

  /** A request for the {@link ElectionDiagnostics} of a region, which waits for reports. */
  private record Inquiry(RegionId region, CompletableFuture<Boolean> reported) {}

  /**
   * The result.
   *
   * @param lost the stores that are treated as lost
   * @param stored the keys that the other stores have
   */
  record View(Set<StoreId> lost, List<StuckRegion> regions, StoredKeys stored) {}

  /**
   * What the stores have reported about the regions that no leader has reported.
   *
   * @param members stores with a replica of such a region
   * @param silent stores that hold such a region and have not described it yet
   * @param revision greatest revision in their data and logs
   * @param lastId greatest id of a region or replica in their data and logs
   * @param ranges of these regions, at the ends of their logs
   */
  record Leaderless(
      Set<StoreId> members,
      Set<StoreId> silent,
      long revision,
      long lastId,
      List<KeyRange> ranges) {}

  public RecoveryHost(PlacementGroup group, EpochHost epochs, LongSupplier nanoTime) {
    this.group = group;
    this.epochs = epochs;
    this.nanoTime = nanoTime;
    this.wantedUntil = nanoTime.getAsLong();
    this.roundAt = wantedUntil - ROUND_NANOS;
  }

  public EpochHost epochs() {
    return epochs;
  }

  /** Records the reports of a store. */
  public synchronized void onHeartbeat(StoreId store, List<ReplicaReport> responses) {
    long now = nanoTime.getAsLong();
    for (ReplicaReport response : responses) {
      Optional<Survivor> survivor = response.hasRegion()
          ? Optional.of(new Survivor(
              store,
              response.getReplicaId(),
              Wire.region(response.getRegion()),
              response.getLogTerm(),
              response.getLogIndex(),
              response.getAppliedIndex(),
              response.getRevision(),
              response.getLeading()))
          : Optional.empty();
      reports
          .computeIfAbsent(new RegionId(response.getRegionId()), any -> new TreeMap<>())
          .put(store, new Report(survivor, response, now));
    }
  }

  /**
   * Returns the regions that would be recovered if these stores were lost. The first call starts to
   * request reports, so later calls are more complete.
   *
   * @param lost in addition to stores that were removed permanently; empty: all stores that send no
   *     heartbeats
   */
  Optional<View> view(Set<StoreId> lost) {
    Optional<ClusterInfo> cluster = group.registry().reported();
    synchronized (this) {
      wantedUntil = nanoTime.getAsLong() + INTEREST_NANOS;
      suspected = lost;
    }
    return cluster.map(clusterInfo -> view(clusterInfo, allLost(clusterInfo, lost)));
  }

  /**
   * Explains why the region has no leader, after its replicas have reported. Returns no lines if it
   * has one, or if no store knows it.
   */
  public CompletableFuture<List<String>> explainElection(RegionId region) {
    if (!isLeaderless(region)) {
      return CompletableFuture.completedFuture(List.of());
    }
    synchronized (this) {
      long now = nanoTime.getAsLong();
      if (now - wantedUntil >= 0) {
        suspected = Set.of();
      }
      wantedUntil = now + INTEREST_NANOS;
    }
    Inquiry inquiry = new Inquiry(region, new CompletableFuture<>());
    if (inquiries.size() >= INQUIRIES_MAX || diagnose(region).isComplete()) {
      inquiry.reported().complete(true);
    }
    inquiries.add(inquiry);
    return inquiry
        .reported()
        .completeOnTimeout(false, INQUIRY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(reported -> {
          inquiries.remove(inquiry);
          return isLeaderless(region) ? diagnose(region).lines() : List.of();
        });
  }

  private boolean isLeaderless(RegionId region) {
    return listed(region)
        .map(state -> !state.led())
        .orElseGet(() -> unlisted().values().stream().anyMatch(held -> held.contains(region)));
  }

  private Optional<RegionState> listed(RegionId region) {
    return regions().stream()
        .filter(state -> state.descriptor().id().equals(region))
        .findAny();
  }

  private ElectionDiagnostics diagnose(RegionId region) {
    Set<StoreId> up = group.registry().reported().stream()
        .flatMap(cluster -> cluster.stores().stream())
        .filter(store -> store.liveness() == StoreDescriptor.State.UP)
        .map(store -> store.store().id())
        .collect(Collectors.toSet());
    return new ElectionDiagnostics(
        listed(region).map(RegionState::descriptor),
        fresh(Report::message).getOrDefault(region, Map.of()),
        up);
  }

  /** Starts to request reports, like {@link #view(Set)}. */
  Leaderless leaderless() {
    synchronized (this) {
      wantedUntil = nanoTime.getAsLong() + INTEREST_NANOS;
    }
    Map<RegionId, Map<StoreId, Optional<Survivor>>> fresh = fresh();
    Set<StoreId> members = new TreeSet<>();
    Set<StoreId> silent = new TreeSet<>();
    unlisted().forEach((store, regions) -> {
      for (RegionId region : regions) {
        Map<StoreId, Optional<Survivor>> reported = fresh.getOrDefault(region, Map.of());
        if (!reported.containsKey(store)) {
          silent.add(store);
        }
        reported
            .getOrDefault(store, Optional.empty())
            .ifPresent(
                survivor -> survivor.region().peers().forEach(peer -> members.add(peer.store())));
      }
    });
    long revision = fresh.values().stream()
        .flatMap(reported -> reported.values().stream())
        .flatMap(Optional::stream)
        .mapToLong(Survivor::revision)
        .max()
        .orElse(0);
    List<KeyRange> ranges = messages().stream()
        .flatMap(report ->
            Stream.concat(Stream.of(report.getRegion()), report.getChildrenList().stream()))
        .map(region -> Wire.range(region.getRange()))
        .toList();
    long lastId = messages().stream()
        .flatMap(report ->
            Stream.concat(Stream.of(report.getRegion()), report.getChildrenList().stream()))
        .map(Wire::region)
        .mapToLong(region ->
            region.peers().stream().mapToLong(Peer::replica).reduce(region.id().value(), Math::max))
        .max()
        .orElse(0);
    return new Leaderless(members, silent, revision, lastId, ranges);
  }

  private synchronized List<ReplicaReport> messages() {
    return reports.values().stream()
        .flatMap(reported -> reported.values().stream())
        .map(Report::message)
        .filter(ReplicaReport::hasRegion)
        .toList();
  }

  private Map<StoreId, List<RegionId>> unlisted() {
    return group
        .registry()
        .read(heartbeatTracker -> heartbeatTracker.unlisted(UNLISTED_MAX))
        .orElse(Map.of());
  }

  private View view(ClusterInfo clusterInfo, Set<StoreId> lost) {
    List<RegionDescriptor> regions =
        clusterInfo.regions().stream().map(RegionInfo::descriptor).toList();
    Map<RegionId, Map<StoreId, Optional<Survivor>>> fresh = fresh();
    List<RegionDescriptor> children = new ArrayList<>();
    Map<Long, RegionDescriptor> joint = new HashMap<>();
    for (ReplicaReport report : messages()) {
      report.getChildrenList().forEach(child -> children.add(Wire.region(child)));
      if (report.hasJoint()) {
        joint.put(report.getReplicaId(), Wire.region(report.getJoint()));
      }
    }
    // Reports that are no longer requested must not make a serving region look stuck.
    regions().stream()
        .filter(region -> !needsReports(region, lost))
        .forEach(region -> fresh.remove(region.descriptor().id()));
    Map<RegionId, Map<StoreId, ReplicaReport>> messages = fresh(Report::message);
    BiPredicate<RegionId, StoreId> countsAsVoter = (region, store) -> messages
        .getOrDefault(region, Map.of())
        .getOrDefault(store, ReplicaReport.getDefaultInstance())
        .getCountsAsVoter();
    return new View(
        lost,
        new RecoveryPlanner(regions, lost, fresh, children, joint, countsAsVoter).plan(),
        new StoredKeys(regions, lost, messages));
  }

  /** Returns whether the stores have described all their regions that PD does not know. */
  boolean knowsAllReplicas(Set<StoreId> lost) {
    return lost.containsAll(leaderless().silent());
  }

  private List<RegionState> regions() {
    return group.registry().regionStates().orElse(List.of());
  }

  /** The log of a region without a leader may have other members than PD knows. */
  private static boolean needsReports(RegionState region, Set<StoreId> lost) {
    return !region.led() || RecoveryPlanner.isStuck(region.descriptor(), lost);
  }

  private Set<StoreId> allLost(ClusterInfo clusterInfo, Set<StoreId> named) {
    Set<StoreId> lost = new TreeSet<>(named);
    lost.addAll(givenUp());
    if (named.isEmpty()) {
      clusterInfo.stores().stream()
          .filter(store -> store.liveness() != StoreDescriptor.State.UP)
          .filter(store -> store.store().state() != StoreDescriptor.State.RETIRED)
          .forEach(store -> lost.add(store.store().id()));
    }
    return lost;
  }

  private Set<StoreId> givenUp() {
    return group.image().stores().values().stream()
        .filter(GivenUp::isGivenUp)
        // A retired store has no replicas left in any region.
        .filter(store -> store.state() != StoreDescriptor.State.RETIRED)
        .map(StoreDescriptor::id)
        .collect(Collectors.toSet());
  }

  /**
   * Returns whether a store was given up, replaced or named as lost in a rebuild. Regions without a
   * leader may then be known only from reports, and the first request of an administrator must
   * already show them.
   */
  private boolean hasLostStores() {
    return group.image().stores().values().stream()
        .anyMatch(store -> store.state() != StoreDescriptor.State.RETIRED
            && LostAddress.isLost(store.peerAddress()));
  }

  private Map<RegionId, Map<StoreId, Optional<Survivor>>> fresh() {
    return fresh(Report::survivor);
  }

  private synchronized <T> Map<RegionId, Map<StoreId, T>> fresh(Function<Report, T> part) {
    long now = nanoTime.getAsLong();
    Map<RegionId, Map<StoreId, T>> fresh = new HashMap<>();
    reports
        .values()
        .forEach(reported ->
            reported.values().removeIf(report -> now - report.atNanos() > REPORT_AGE_NANOS));
    reports.values().removeIf(Map::isEmpty);
    reports.forEach((region, reported) -> {
      Map<StoreId, T> byStore = new TreeMap<>();
      reported.forEach((store, report) -> byStore.put(store, part.apply(report)));
      fresh.put(region, byStore);
    });
    return fresh;
  }

  /** Requests reports and sends commands that are due. Called periodically on the leader. */
  public void tick() {
    epochs.tick();
    inquiries.stream()
        .filter(inquiry -> diagnose(inquiry.region()).isComplete())
        .forEach(inquiry -> inquiry.reported().complete(true));
    Set<StoreId> givenUp = givenUp();
    Set<StoreId> named;
    synchronized (this) {
      long now = nanoTime.getAsLong();
      boolean wanted = now - wantedUntil < 0;
      boolean idle = !wanted && !hasLostStores();
      if (idle) {
        reports.clear();
      }
      if (idle || now - roundAt < ROUND_NANOS) {
        return;
      }
      roundAt = now;
      named = wanted ? suspected : Set.of();
    }
    group.registry().reported().ifPresent(clusterInfo -> {
      Map<StoreId, List<PlacementCommand>> orders = queries(allLost(clusterInfo, named));
      if (!givenUp.isEmpty()) {
        view(clusterInfo, givenUp).regions().forEach(region -> addOrder(region, orders));
      }
      // One message per store: a store drops commands that arrive while it executes others.
      orders.forEach((store, all) -> group.registry().order(store, all));
    });
  }

  /** Returns the report requests for the surviving replicas of all regions without a majority. */
  private Map<StoreId, List<PlacementCommand>> queries(Set<StoreId> lost) {
    Map<StoreId, Set<Long>> requested = new HashMap<>();
    for (RegionState region : regions()) {
      if (needsReports(region, lost)) {
        RegionId id = region.descriptor().id();
        Set<StoreId> stores = new TreeSet<>(
            group.registry().read(tracker -> tracker.stores().holders(id)).orElse(List.of()));
        region.descriptor().peers().forEach(peer -> stores.add(peer.store()));
        stores.removeAll(lost);
        stores.forEach(
            store -> requested.computeIfAbsent(store, any -> new TreeSet<>()).add(id.value()));
      }
    }
    unlisted()
        .forEach((store, regions) -> regions.forEach(region ->
            requested.computeIfAbsent(store, any -> new TreeSet<>()).add(region.value())));
    // The plan waits for each member that a log names, even if its store holds nothing.
    Set<Long> wanted = requested.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
    for (ReplicaReport report : messages()) {
      if (wanted.contains(report.getRegionId())) {
        Wire.region(report.getRegion()).peers().stream()
            .filter(peer -> !lost.contains(peer.store()))
            .forEach(peer -> requested
                .computeIfAbsent(peer.store(), any -> new TreeSet<>())
                .add(report.getRegionId()));
      }
    }
    Map<StoreId, List<PlacementCommand>> orders = new HashMap<>();
    requested.forEach((store, regions) -> orders.put(
        store,
        new ArrayList<>(List.of(PlacementCommand.newBuilder()
            .setReport(PlacementCommand.ReportReplicas.newBuilder().addAllRegionIds(regions))
            .build()))));
    return orders;
  }

  private boolean mayLoseWrites() {
    return epochs.mayLoseWrites(Math.toIntExact(
        group.image().stores().values().stream().filter(GivenUp::isGivenUp).count()));
  }

  private void addOrder(StuckRegion region, Map<StoreId, List<PlacementCommand>> orders) {
    if (region.order().isEmpty() || (region.writesMayBeLost() && !mayLoseWrites())) {
      return;
    }
    StuckRegion.Order order = region.order().get();
    Survivor best = region.survivors().get(0);
    List<PlacementCommand> all = orders.computeIfAbsent(best.store(), any -> new ArrayList<>());
    if (all.size() > ORDERS_MAX) {
      return;
    }
    // Before it serves: nothing may order the deletion of what would be left of a merged region.
    group.registry().revived(region.region().id());
    LOG.warn(
        "region recovered from its surviving replicas: region={} leader={} voters={}",
        region.region().id(),
        best.store(),
        order.voters());
    PlacementCommand.RecoverRegion.Builder recover = PlacementCommand.RecoverRegion.newBuilder()
        .setRegionId(region.region().id().value())
        .setReplicaId(best.replica())
        .setLeastEpoch(Wire.epoch(order.least()))
        .setExpectedEpoch(Wire.epoch(order.expected()));
    order.voters().forEach(voter -> recover.addSurvivors(Wire.peer(voter)));
    all.add(PlacementCommand.newBuilder().setRecover(recover).build());
  }
}
