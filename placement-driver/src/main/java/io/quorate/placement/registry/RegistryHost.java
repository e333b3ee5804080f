package io.quorate.placement.registry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.health.RegionChanges;
import io.quorate.health.RegionState;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.cluster.BootstrapRegion;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.metrics.PlacementMetrics;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.LookupRegionsResponse;
import io.quorate.proto.PlacementCommand;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RegionHeartbeat;
import io.quorate.proto.ReplicaCheck;
import io.quorate.proto.StoreStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the heartbeat data of PD's leader and the streams that use it. It receives heartbeats and
 * sends commands and region changes. A member that is not the leader keeps its streams open and
 * responds with NOT_LEADER.
 *
 * <p>Thread-safe: the object's monitor guards all state. Streams are written under the lock, since
 * their writes never block.
 */
public final class RegistryHost {
  private static final Logger LOG = LoggerFactory.getLogger(RegistryHost.class);

  private final Supplier<ClusterImage> image;
  private final Supplier<PlacementError> notLeader;
  private final LongSupplier nanoTime;
  private final Supplier<RegistryLimits> limits;
  private final PlacementMetrics metrics;

  @GuardedBy("this")
  private long term;

  private @Nullable HeartbeatTracker heartbeatTracker;

  @GuardedBy("this")
  private Map<StoreId, StoreDescriptor> storesReported = Map.of();

  @GuardedBy("this")
  private final Map<StoreId, StoreLine> lines = new HashMap<>();

  /** Reported region descriptors that are not in the log yet, the newest of each region. */
  private final Map<RegionId, RegionDescriptor> unrecorded = new LinkedHashMap<>();

  @GuardedBy("this")
  private final Map<StoreId, StoreDescriptor.State> liveness = new HashMap<>();

  private PlacementCommandSource source = PlacementCommandSource.NONE;

  /** Heartbeat stream of a store, and the store addresses that were sent on it. */
  private static final class StoreLine {
    private final ReplySink<HeartbeatResponse> sink;
    private Map<StoreId, StoreDescriptor> reported = Map.of();

    StoreLine(ReplySink<HeartbeatResponse> sink) {
      this.sink = sink;
    }
  }

  /**
   * @param image returns the newest applied cluster state
   * @param notLeader returns the error of a member that is not the leader
   * @param nanoTime monotonic clock
   */
  public RegistryHost(
      Supplier<ClusterImage> image,
      Supplier<PlacementError> notLeader,
      LongSupplier nanoTime,
      Supplier<RegistryLimits> limits,
      PlacementMetrics metrics) {
    this.image = image;
    this.notLeader = notLeader;
    this.nanoTime = nanoTime;
    this.limits = limits;
    this.metrics = metrics;
  }

  /** Sets the source of commands. */
  public synchronized void setCommandSource(PlacementCommandSource orders) {
    source = orders;
  }

  public synchronized void onLeading(long newTerm) {
    if (heartbeatTracker != null && term >= newTerm) {
      return;
    }
    term = newTerm;
    heartbeatTracker = new HeartbeatTracker(
        image.get(), nanoTime.getAsLong(), limits.get().vacancyTimeout().toNanos());
    storesReported = image.get().stores();
    unrecorded.clear();
    liveness.clear();
  }

  public synchronized boolean isLeading() {
    return heartbeatTracker != null;
  }

  public synchronized void onLeadershipLost(long oldTerm) {
    if (heartbeatTracker == null || term > oldTerm) {
      return;
    }
    heartbeatTracker = null;
    unrecorded.clear();
    PlacementError error = notLeader.get();
    lines
        .values()
        .forEach(line ->
            line.sink.send(HeartbeatResponse.newBuilder().setError(error).build()));
    lines.clear();
  }

  /**
   * Processes a change of the cluster state. Adds new regions, and sends their stores the commands
   * to create them.
   */
  public synchronized void onImage() {
    if (heartbeatTracker == null) {
      return;
    }
    ClusterImage now = image.get();
    List<RegionInfo> absorbed = heartbeatTracker.absorb(now);
    unrecorded
        .values()
        .removeIf(descriptor -> descriptor.equals(now.regions().get(descriptor.id())));
    if (absorbed.isEmpty() && now.stores().equals(storesReported)) {
      return;
    }
    for (StoreId store : now.stores().keySet()) {
      if (!storesReported.containsKey(store)) {
        heartbeatTracker.stores().joined(store, nanoTime.getAsLong());
      }
    }
    storesReported = now.stores();
    lines.forEach((store, line) -> line.sink.send(response(now, store, line).build()));
  }

  /** Processes and answers a heartbeat. The caller has checked the envelope. */
  @SuppressWarnings("ReferenceEquality") // Identity is meant.
  public synchronized void onHeartbeat(
      ReplySink<HeartbeatResponse> sink, HeartbeatRequest request) {
    if (heartbeatTracker == null) {
      sink.send(HeartbeatResponse.newBuilder().setError(notLeader.get()).build());
      return;
    }
    StoreId store = new StoreId(request.getEnvelope().getFromStore());
    long now = nanoTime.getAsLong();
    heartbeatTracker
        .stores()
        .record(store, request.getStore(), held(request), request.getFull(), now);
    heartbeatTracker.stores().recordCorrupt(store, corruptReplicas(request));
    heartbeatTracker.lost(store, request.getLostRegionsList());
    metrics.onStoreHeartbeat();
    List<PlacementCommand> orders = new ArrayList<>();
    int refused = 0;

    for (RegionHeartbeat heartbeat : request.getRegionsList()) {
      RegionInfo before = heartbeatTracker
          .region(new RegionId(heartbeat.getRegion().getRegionId()))
          .orElse(null);
      RegionInfo region = RegionInfo.of(heartbeat, before, now);
      List<RegionDescriptor> children =
          heartbeat.getBornList().stream().map(Wire::region).toList();
      HeartbeatTracker.Verdict verdict = heartbeatTracker.onRegionReport(region, children, now);
      if (verdict instanceof HeartbeatTracker.Verdict.Accepted accepted) {
        heartbeatTracker.ended(heartbeat.getEndedRegionsList());
        record(region);
        accepted.others().forEach(this::record);
        orders.addAll(source.onReport(store, region));
      } else if (verdict instanceof HeartbeatTracker.Verdict.Refused stale) {
        refused++;
        LOG.debug("store heartbeat rejected: pd={} store={}", stale.why(), store);
      }
    }
    for (ReplicaCheck check : request.getChecksList()) {
      if (heartbeatTracker.region(new RegionId(check.getRegionId())).isPresent()) {
        heartbeatTracker.checks().add(check);
      }
    }
    metrics.onRegionHeartbeats(request.getRegionsCount() - refused, refused);
    StoreLine line = lines.get(store);
    if (line == null || line.sink != sink) {
      line = new StoreLine(sink);
      lines.put(store, line);
    }
    sink.send(response(image.get(), store, line).addAllOrders(orders).build());
  }

  private static Map<RegionId, Long> corruptReplicas(HeartbeatRequest request) {
    Map<RegionId, Long> corruptReplicas = new HashMap<>();
    request
        .getDamagedList()
        .forEach(replica ->
            corruptReplicas.put(new RegionId(replica.getRegionId()), replica.getReplicaId()));
    return corruptReplicas;
  }

  /** Returns the replicas on the store according to the heartbeat. */
  private static Map<RegionId, Long> held(HeartbeatRequest request) {
    Map<RegionId, Long> held = new HashMap<>();
    for (int i = 0; i < request.getHeldRegionsCount(); i++) {
      long replica = i < request.getHeldReplicasCount() ? request.getHeldReplicas(i) : 0;
      held.put(new RegionId(request.getHeldRegions(i)), replica);
    }
    request
        .getRegionsList()
        .forEach(heartbeat -> held.put(
            new RegionId(heartbeat.getRegion().getRegionId()),
            heartbeat.getLeader().getReplicaId()));
    return held;
  }

  private void record(RegionInfo region) {
    RegionDescriptor descriptor = region.descriptor();
    if (!descriptor.equals(image.get().regions().get(descriptor.id()))) {
      unrecorded.put(descriptor.id(), descriptor);
    }
  }

  /** Removes a heartbeat stream that has ended. */
  @SuppressWarnings("ReferenceEquality") // Identity is meant.
  public synchronized void hangUp(ReplySink<HeartbeatResponse> sink) {
    lines.values().removeIf(line -> line.sink == sink);
  }

  private HeartbeatResponse.Builder response(ClusterImage now, StoreId store, StoreLine line) {
    HeartbeatResponse.Builder response = HeartbeatResponse.newBuilder()
        .setFeatureLevel(now.featureLevel())
        .setCompacted(now.marks().compacted())
        .setFloor(now.gcSafePoint());
    if (heartbeatTracker != null) {
      ClusterLiveness health = health(heartbeatTracker);
      health.fullStores().forEach(full -> response.addFullStores(full.value()));
      response.putAllDeletionRoom(health.deletionQuotas());
      response.setClientLagMs(health.clientLagMillis());
    }
    if (heartbeatTracker != null && heartbeatTracker.stores().hasReported(store)) {
      for (BootstrapRegion missing :
          heartbeatTracker.stores().missing(now, store, limits.get().ordersMax())) {
        response.addOrders(PlacementCommand.newBuilder()
            .setCreate(PlacementCommand.CreateRegion.newBuilder()
                .setRegion(Wire.region(missing.descriptor()))
                .setPreferredLeaderStore(missing.preferredLeader().value())));
      }
      addDestroyOrders(heartbeatTracker, store, response);
    }
    if (!line.reported.equals(now.stores())) {
      line.reported = now.stores();
      now.stores().values().forEach(known -> response.addStores(Wire.store(known)));
    }
    return response;
  }

  private void addDestroyOrders(
      HeartbeatTracker open, StoreId store, HeartbeatResponse.Builder response) {
    long age = limits.get().staleReplicaAge().toNanos();
    for (HeartbeatTracker.Stale stale :
        open.stale(store, age, limits.get().ordersMax(), nanoTime.getAsLong())) {
      if (!source.isExpected(stale.region(), store)) {
        PlacementCommand.DestroyReplica.Builder destroy =
            PlacementCommand.DestroyReplica.newBuilder()
                .setRegionId(stale.region().value())
                .setReplicaId(stale.replica())
                .setMerged(stale.epoch().isEmpty());
        stale.epoch().ifPresent(epoch -> destroy.setEpoch(Wire.epoch(epoch)));
        response.addOrders(PlacementCommand.newBuilder().setDestroy(destroy));
      }
    }
  }

  /** Sends commands on the store's heartbeat stream. Returns false if there is none. */
  public synchronized boolean order(StoreId store, List<PlacementCommand> orders) {
    StoreLine line = lines.get(store);
    if (line == null) {
      return false;
    }
    line.sink.send(response(image.get(), store, line).addAllOrders(orders).build());
    return true;
  }

  /** Returns a snapshot of the heartbeat data; empty if this member is not the leader. */
  public synchronized Optional<ClusterInfo> reported() {
    HeartbeatTracker open = heartbeatTracker;
    if (open == null) {
      return Optional.empty();
    }
    long now = nanoTime.getAsLong();
    ClusterLiveness health = health(open);
    List<ClusterInfo.StoreInfo> stores = image.get().stores().values().stream()
        .map(store -> new ClusterInfo.StoreInfo(
            store, health.liveness(store.id()), open.stores().stats(store.id())))
        .toList();

    return Optional.of(
        new ClusterInfo(stores, open.regions(), open.stores().corrupt(), open.openedNanos(), now));
  }

  /**
   * Evaluates a function on the heartbeat data under the lock; empty if this member is not the
   * leader.
   */
  public synchronized <T> Optional<T> read(Function<HeartbeatTracker, T> query) {
    return Optional.ofNullable(heartbeatTracker).map(query);
  }

  /**
   * Returns whether this leader has had no heartbeat of the store for the time after which it is
   * disconnected.
   */
  public synchronized boolean isSilent(StoreId store) {
    return heartbeatTracker != null
        && limits
                .get()
                .liveness()
                .judge(heartbeatTracker.stores().silence(store, nanoTime.getAsLong()))
            != StoreDescriptor.State.UP;
  }

  /** See {@link HeartbeatTracker#revived}. */
  public synchronized void revived(RegionId region) {
    if (heartbeatTracker != null) {
      heartbeatTracker.revived(region);
    }
  }

  public synchronized Optional<RegionInfo> region(RegionId id) {
    return heartbeatTracker == null ? Optional.empty() : heartbeatTracker.region(id);
  }

  /**
   * Returns the regions that overlap the range in key order.
   *
   * @param max maximum number of regions
   */
  public synchronized List<RegionInfo> regions(KeyRange range, int max) {
    return heartbeatTracker == null ? List.of() : heartbeatTracker.regions(range, max);
  }

  /** Returns why this descriptor is outdated; empty if no newer one is known. */
  public synchronized Optional<String> stale(RegionDescriptor region) {
    return heartbeatTracker == null ? Optional.empty() : heartbeatTracker.refusal(region);
  }

  /**
   * Returns the regions of the range and their stores, or an error if this member is not the
   * leader.
   */
  public synchronized LookupRegionsResponse lookup(KeyRange range, int limit) {
    int max =
        limit <= 0 ? limits.get().lookupMax() : Math.min(limit, limits.get().lookupMax());
    HeartbeatTracker open = heartbeatTracker;
    if (open == null) {
      return LookupRegionsResponse.newBuilder().setError(notLeader.get()).build();
    }
    List<RegionInfo> found = open.regions(range, max + 1);
    boolean more = found.size() > max;
    return located(open, more ? found.subList(0, max) : found).setMore(more).build();
  }

  public synchronized LookupRegionsResponse lookup(RegionId id) {
    HeartbeatTracker open = heartbeatTracker;
    if (open == null) {
      return LookupRegionsResponse.newBuilder().setError(notLeader.get()).build();
    }
    return located(open, open.region(id).map(List::of).orElse(List.of())).build();
  }

  private ClusterLiveness health(HeartbeatTracker open) {
    return new ClusterLiveness(open, image.get(), limits.get().liveness(), nanoTime.getAsLong());
  }

  /**
   * Returns the number of stores and regions in each state; empty if this member is not the leader.
   */
  public synchronized Optional<HealthCounts> counts() {
    return Optional.ofNullable(heartbeatTracker).map(open -> HealthCounts.of(health(open)));
  }

  private LookupRegionsResponse.Builder located(HeartbeatTracker open, List<RegionInfo> regions) {
    ClusterLiveness health = health(open);
    LookupRegionsResponse.Builder response = LookupRegionsResponse.newBuilder();
    health
        .requestLimits()
        .ifPresentOrElse(
            lowest -> response.setLimits(lowest.toMessage()),
            () -> response.setLimitsUnknown(true));
    Map<StoreId, StoreDescriptor> known = image.get().stores();
    Map<StoreId, StoreDescriptor> named = new LinkedHashMap<>();
    for (RegionInfo region : regions) {
      response.addRegions(health.located(region));
      region.descriptor().peers().forEach(peer -> {
        StoreDescriptor store = known.get(peer.store());
        if (store != null) {
          named.put(store.id(), store);
        }
      });
    }
    named.values().forEach(store -> response.addStores(Wire.store(store)));
    return response;
  }

  /**
   * Returns all stores ordered by id, with their state according to the last heartbeat; empty if
   * this member is not the leader.
   */
  public synchronized Optional<List<StoreStatus>> stores() {
    return Optional.ofNullable(heartbeatTracker).map(open -> health(open).stores(lines.keySet()));
  }

  /** Returns all regions in key order; empty if this member is not the leader. */
  public synchronized Optional<List<RegionState>> regionStates() {
    return Optional.ofNullable(heartbeatTracker).map(open -> health(open).regions());
  }

  /**
   * Returns the regions whose state may have changed since the last call, and all of them at the
   * first call of a term; empty if this member is not the leader. For one caller only.
   */
  public synchronized Optional<RegionChanges> takeRegionChanges() {
    return Optional.ofNullable(heartbeatTracker).map(open -> health(open).takeRegionChanges());
  }

  /** Returns the available stores for the first regions, ordered by id. */
  public synchronized List<StoreId> alive() {
    return heartbeatTracker == null
        ? List.of()
        : heartbeatTracker
            .stores()
            .alive(image.get(), limits.get().liveness(), nanoTime.getAsLong());
  }

  /**
   * Returns descriptors that must be persisted. They stay in the list until the cluster state
   * contains them.
   *
   * @param max maximum number of descriptors
   */
  public synchronized List<RegionDescriptor> unrecorded(int max) {
    return unrecorded.values().stream().limit(max).toList();
  }

  /** Removes descriptors that the log rejected because it has newer ones. */
  public synchronized void forget(Collection<RegionDescriptor> descriptors) {
    descriptors.forEach(descriptor -> unrecorded.remove(descriptor.id(), descriptor));
  }

  /** Logs stores whose state changed. */
  public synchronized void tick() {
    HeartbeatTracker open = heartbeatTracker;
    if (open == null) {
      return;
    }
    long now = nanoTime.getAsLong();
    for (StoreDescriptor store : image.get().stores().values()) {
      Duration silence = open.stores().silence(store.id(), now);
      StoreDescriptor.State state = limits.get().liveness().judge(store.state(), silence);
      StoreDescriptor.State before = liveness.put(store.id(), state);
      if (before != null && before != state) {
        LOG.info(
            "store state changed: store={} state={} silent_ms={} previous={}",
            store.id(),
            state,
            silence.toMillis(),
            before);
      }
    }
  }

  /** Returns the time without heartbeats after which a store counts as unavailable. */
  public Duration disconnectedAfter() {
    return limits.get().liveness().disconnectedAfter();
  }
}
