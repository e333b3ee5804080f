package io.quorate.store.placement;

import io.quorate.client.placement.HeartbeatListener;
import io.quorate.client.placement.HeartbeatStream;
import io.quorate.client.placement.PlacementClient;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.proto.DamagedReplica;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RegionCheck;
import io.quorate.proto.RegionHeartbeat;
import io.quorate.proto.StoreHistory;
import io.quorate.proto.StoreStats;
import io.quorate.raft.Leadership;
import io.quorate.raft.storage.DiskUse;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.history.GcProgress;
import io.quorate.region.membership.ReplicaHealth;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.serve.RegionStats;
import io.quorate.region.split.BusyRegions;
import io.quorate.region.storage.RegionCounters;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the store's heartbeats to PD: changed regions immediately, the others slowly. Passes PD's
 * responses on.
 *
 * <p>Owner: {@code StoreNode}. Has its own thread, to which calls from other threads are passed.
 */
public final class HeartbeatLoop implements HeartbeatListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatLoop.class);
  private static final int CLOSE_SECONDS = 10;

  /** Length of the pause after a heartbeat, as a multiple of the time that it has taken. */
  private static final int PAUSE_FACTOR = 4;

  private static final long MAX_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

  private final StoreConfig config;
  private final StoreIdentity self;
  private final StoreEngine engine;
  private final PeerAddressCache addresses;
  private final StoreSpace space;
  private final RecoveryOrders recovery;
  private final IdleProcessors processors;
  private final Consumer<StoreStats.Builder> latencies;
  private final DiskUseLoop disk;
  private final Consumer<HeartbeatResponse> onResponse;
  private final Consumer<String> onAuthFailure;
  private final TaskScheduler thread;
  private final ConcurrentLinkedQueue<RegionId> changed = new ConcurrentLinkedQueue<>();
  private final TaskScheduler.Task heartbeats;
  private final BusyRegions busyRegions;
  private volatile boolean full = true;
  private volatile boolean stopping;
  private volatile long startedNanos = System.nanoTime();

  private volatile @Nullable HeartbeatStream stream;
  private volatile long respondedNanos = System.nanoTime();

  /**
   * Maximum number of removed regions, and of corrupt replicas, in one heartbeat. Later heartbeats
   * contain the rest.
   */
  private static final int REGIONS_PER_HEARTBEAT = 256;

  // Confined to the thread.
  private final HeartbeatSchedule plan;
  private final RemovedReplicaTracker removedReplicaTracker = new RemovedReplicaTracker();
  private final CheckReports checkReports = new CheckReports();
  private final Map<RegionId, Reported> reported = new HashMap<>();

  /** Last reported health of the other replicas, by region. */
  private final Map<RegionId, ReplicaHealth> health = new HashMap<>();
  /** Last reported range version on this stream, by region. */
  private final Map<RegionId, Long> versions = new HashMap<>();
  /** Log index of the last reported consistency check, by region. */
  private final Map<RegionId, Long> checked = new HashMap<>();

  private final Set<RegionId> uncounted = new HashSet<>();

  /** Confined to the stream, which delivers one response at a time. */
  private final ClockComparison clock;

  /** Confined to the stream. A rejection is logged once, not for each heartbeat. */
  private @Nullable PlacementError lastRejection;

  private record Reported(RegionStats stats, long atNanos) {}

  /**
   * @param latencies adds the latencies of proposals and requests
   * @param recordLevel stores the cluster's feature level in the data directory; may block
   * @param onResponse receives each response without error; must not block
   * @param onAuthFailure receives PD's message when it does not accept this store's authentication;
   *     must not block
   */
  public HeartbeatLoop(
      StoreConfig config,
      StoreIdentity self,
      StoreEngine engine,
      PeerAddressCache addresses,
      StoreSpace space,
      RecoveryOrders recovery,
      Consumer<StoreStats.Builder> latencies,
      IdleProcessors processors,
      LongConsumer recordLevel,
      Consumer<HeartbeatResponse> onResponse,
      Consumer<String> onAuthFailure) {
    this.config = config;
    this.self = self;
    this.engine = engine;
    this.addresses = addresses;
    this.space = space;
    this.recovery = recovery;
    this.processors = processors;
    this.latencies = latencies;
    this.disk = new DiskUseLoop(self.store(), engine, recordLevel);
    this.onResponse = onResponse;
    this.onAuthFailure = onAuthFailure;
    this.clock = new ClockComparison(config.key(), System::currentTimeMillis);
    this.busyRegions = new BusyRegions(config.split().limits());
    this.plan = new HeartbeatSchedule(config.regionBeat().toNanos());
    this.thread = new TaskScheduler("store-" + self.store() + "-heartbeat");
    this.heartbeats = thread.task("heartbeat", this::sendAndPause);
  }

  /** Returns the load of the busiest regions, which heartbeats report. */
  public BusyRegions busyRegions() {
    return busyRegions;
  }

  public void start(PlacementClient placement) {
    startedNanos = System.nanoTime();
    disk.start(config.storeBeat());
    stream = placement.heartbeatStream(config.keepAlive().timeout(), this);
    heartbeats.every(config.storeBeat());
  }

  /** Reports a region whose leadership or descriptor has changed. Thread-safe. */
  void changed(RegionId region) {
    changed.add(region);
    wake();
  }

  /** Sends a full heartbeat with all replicas and led regions. Thread-safe. */
  public void sendFullHeartbeat() {
    full = true;
    wake();
  }

  /** Returns the last measured size of the store's data. Thread-safe. */
  public DiskUse diskUse() {
    return disk.use();
  }

  /**
   * Tells PD that the store is about to stop, so that it receives no more leaderships. Thread-safe.
   */
  public void stopping() {
    stopping = true;
    wake();
  }

  /** Returns the time since the leading PD last responded, or since the start. Thread-safe. */
  public Duration placementSilence() {
    return Duration.ofNanos(System.nanoTime() - respondedNanos);
  }

  /** Sends a heartbeat now. Thread-safe. */
  public void wake() {
    heartbeats.wake();
  }

  @Override
  public void opened() {
    sendFullHeartbeat();
  }

  @Override
  public void onResponse(HeartbeatResponse response) {
    addresses.learn(response.getStoresList());
    clock.onHeartbeat(response.getClockMs());
    if (response.getError().getCode() == PlacementError.Code.OK) {
      respondedNanos = System.nanoTime();
      lastRejection = null;
      disk.setFeatureLevel(response.getFeatureLevel());
      onResponse.accept(response);
    } else {
      rejected(response.getError());
    }
  }

  private void rejected(PlacementError error) {
    // PD ignored the whole heartbeat, so the next one must be full.
    full = true;
    boolean first = !error.equals(lastRejection);
    lastRejection = error;
    // Only an unknown store can register again.
    if (error.getRetired()) {
      if (first) {
        LOG.info("store is retired, and holds no more replicas: store={}", self.store());
      }
      return;
    }
    if (first) {
      LOG.error("PD rejected a heartbeat: store={} cause={}", self.store(), error.getMessage());
    }
    recovery.refused(error);
  }

  @Override
  public void broken(String reason) {
    LOG.info("PD heartbeat stream closed: store={} cause={}", self.store(), reason);
  }

  @Override
  public void disbelieved(String reason) {
    onAuthFailure.accept(reason);
  }

  /**
   * A heartbeat checks all replicas, and each change of a region asks for one. The changes during
   * the pause share the next one.
   */
  private void sendAndPause() {
    long began = System.nanoTime();
    sendHeartbeat();
    LockSupport.parkNanos(Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (System.nanoTime() - began)));
  }

  private void sendHeartbeat() {
    HeartbeatStream to = stream;
    if (to == null) {
      return;
    }
    HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder();
    Map<RegionId, Long> held = engine.held();
    addHeld(heartbeat, held);
    List<RegionId> changes = new ArrayList<>();
    for (RegionId id; (id = changed.poll()) != null; ) {
      changes.add(id);
    }
    List<RegionHost> led = engine.led();
    led.stream()
        .filter(this::hasChanges)
        .forEach(region -> changes.add(region.descriptor().id()));
    plan.changed(changes);
    long now = System.nanoTime();
    List<RegionId> leading = ids(led);
    Set<RegionId> stillLed = Set.copyOf(leading);
    reported.keySet().stream()
        .filter(region -> !stillLed.contains(region))
        .forEach(region -> heartbeat.addLostRegions(region.value()));
    forgetAllBut(stillLed);
    for (RegionId id : plan.due(leading, now)) {
      engine.region(id).ifPresent(region -> {
        // Read the leadership once. A deposed leader must not report the next leader's term as its
        // own.
        Leadership leadership = region.leadership();
        if (leadership.leading()) {
          heartbeat.addRegions(regionHeartbeat(region, leadership.term(), now));
        }
      });
    }
    heartbeat.setStore(stats(led.size(), held));
    engine.corruptReplicas().entrySet().stream()
        .limit(REGIONS_PER_HEARTBEAT)
        .forEach(corrupt -> heartbeat.addDamaged(DamagedReplica.newBuilder()
            .setRegionId(corrupt.getKey().value())
            .setReplicaId(corrupt.getValue())));
    recovery.addReports(heartbeat);
    checkReports.addTo(heartbeat, engine.regions());
    // After the removed regions were selected: a region created during this heartbeat is not in
    // {@code held}.
    heartbeat
        .getRegionsList()
        .forEach(region ->
            removedReplicaTracker.markReported(new RegionId(region.getRegion().getRegionId())));
    to.send(heartbeat);
  }

  /** Adds all replicas to a full heartbeat, and the new ones to any other. */
  private void addHeld(HeartbeatRequest.Builder heartbeat, Map<RegionId, Long> held) {
    if (full) {
      full = false;
      plan.forget();
      versions.clear();
      heartbeat.setFull(true);
      removedReplicaTracker.markAllReported(held.keySet());
    }
    removedReplicaTracker
        .added(held, heartbeat.getFull() ? Integer.MAX_VALUE : REGIONS_PER_HEARTBEAT)
        .forEach(
            (region, replica) -> heartbeat.addHeldRegions(region.value()).addHeldReplicas(replica));
  }

  /**
   * Forgets what was reported of regions that this store no longer leads. Another leader may have
   * reported newer values.
   */
  private void forgetAllBut(Set<RegionId> leading) {
    reported.keySet().retainAll(leading);
    health.keySet().retainAll(leading);
    checked.keySet().retainAll(leading);
    uncounted.retainAll(leading);
    versions.keySet().retainAll(leading);
  }

  private boolean hasChanges(RegionHost region) {
    RegionId id = region.descriptor().id();
    return !health.getOrDefault(id, ReplicaHealth.GOOD).equals(region.health())
        || (uncounted.contains(id) && region.counters().isPresent())
        || region
            .lastCheck()
            .filter(check -> check.sum().index() != checked.getOrDefault(id, 0L))
            .isPresent();
  }

  private static List<RegionId> ids(Collection<RegionHost> regions) {
    return regions.stream().map(region -> region.descriptor().id()).toList();
  }

  private void addSize(RegionHost region, RegionHeartbeat.Builder heartbeat) {
    Optional<RegionCounters> size = region.counters();
    if (size.isPresent()) {
      uncounted.remove(region.descriptor().id());
      heartbeat
          .setApproximateBytes(size.get().bytes())
          .setApproximateKeys(size.get().keys());
    } else {
      uncounted.add(region.descriptor().id());
      heartbeat.setApproximateBytes(region.approximateBytes()).setUncounted(true);
    }
  }

  private RegionHeartbeat regionHeartbeat(RegionHost region, long term, long now) {
    RegionStats stats = region.stats();
    Reported before = reported.putIfAbsent(region.descriptor().id(), new Reported(stats, now));
    RegionHeartbeat.Builder heartbeat = RegionHeartbeat.newBuilder()
        .setRegion(Wire.region(region.descriptor()))
        .setTerm(term)
        .setLeases(region.leases().count())
        .setAppliedIndex(region.appliedIndex());
    addSize(region, heartbeat);
    addSplitRegions(region, heartbeat);
    BusyRegions.Report busy = busyRegions.report(region.descriptor());
    heartbeat.setAtLoadLimit(busy.atLimit());
    // Without a key, PD does not split the region by its load.
    if (!busy.splitKey().isEmpty() && region.hasMemoryForSplit(List.of(busy.splitKey()))) {
      heartbeat.setLoadSplitKey(busy.splitKey().toByteString());
    }
    ReplicaHealth replicas = region.health();
    heartbeat.addAllDownReplicas(replicas.down()).addAllPendingReplicas(replicas.pending());
    health.put(region.descriptor().id(), replicas);
    region
        .mergeState()
        .ended()
        .forEach(ended -> heartbeat.addEndedRegions(ended.region().value()));
    region
        .descriptor()
        .peerOn(self.store())
        .ifPresent(peer -> heartbeat.setLeader(Wire.peer(peer)));
    region.lastCheck().ifPresent(check -> {
      checked.put(region.descriptor().id(), check.sum().index());
      heartbeat.setCheck(RegionCheck.newBuilder()
          .setIndex(check.sum().index())
          .setRevision(check.sum().revision())
          .setSum(check.sum().sum())
          .setCount(check.sum().count())
          .setAtMs(check.atMillis()));
    });
    // The rate in a short interval would be mostly chance.
    if (before != null && now - before.atNanos >= config.regionBeat().toNanos() / 2) {
      reported.put(region.descriptor().id(), new Reported(stats, now));
      heartbeat
          .setWrittenBytes(stats.writtenBytes() - before.stats.writtenBytes())
          .setWrittenKeys(stats.writtenKeys() - before.stats.writtenKeys())
          .setReadBytes(stats.readBytes() - before.stats.readBytes())
          .setReadKeys(stats.readKeys() - before.stats.readKeys())
          .setIntervalMs((int) TimeUnit.NANOSECONDS.toMillis(now - before.atNanos));
    }
    return heartbeat.build();
  }

  /**
   * Adds the regions that were split off since the last report of this store. If there was no
   * report, adds those of the last split.
   */
  private void addSplitRegions(RegionHost region, RegionHeartbeat.Builder heartbeat) {
    long now = heartbeat.getRegion().getEpoch().getVersion();
    Long reported = versions.put(region.descriptor().id(), now);
    if (reported == null || reported != now) {
      region.splitChildren().stream()
          .filter(child -> child.epoch().version() > (reported == null ? now - 1 : reported))
          .forEach(child -> heartbeat.addBorn(Wire.region(child)));
    }
  }

  private StoreStats stats(int leaders, Map<RegionId, Long> held) {
    StoreStats.Builder stats = StoreStats.newBuilder()
        .setStopping(stopping)
        .setStarting(!engine.raft().pendingStartup().isEmpty())
        .setLimits(engine.requestLimits().toMessage())
        .setUptimeMs(1 + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos))
        .setDiskStalled(!engine.raft().diskStall().isEmpty())
        .setRegionCount(engine.regions().size())
        .setLeaderCount(leaders)
        .putAllDownloadedBytes(engine.raft().downloadedBytes())
        .setHighestRevision(engine.highestRevision());
    engine
        .raft()
        .roundTrips()
        .forEach((store, time) -> stats.putRoundTripMicros(store, time.toNanos() / 1000));
    removedReplicaTracker
        .next(held.keySet(), REGIONS_PER_HEARTBEAT)
        .forEach(region -> stats.addTombstones(region.value()));
    GcProgress history = engine.history().progress();
    stats.setHistory(StoreHistory.newBuilder()
        .setSettled(history.settled())
        .setBehind(history.behind())
        .setUncleaned(history.uncleaned())
        .setSmallestFloor(history.lowestGcSafePoint())
        .setSmallestRegion(history.smallestRegion())
        .setRemoved(history.removed()));
    stats
        .setCapacityBytes(space.space().capacity())
        .setAvailableBytes(space.space().available())
        .setOutOfSpace(space.isFull())
        .setReserveBytes(space.reserve());
    processors
        .measure()
        .ifPresent(idle -> stats.setIdleProcessors(1 + (int) Math.round(1000 * idle)));
    latencies.accept(stats);
    DiskUse use = disk.use();
    return stats.setUsedBytes(use.files()).setLiveBytes(use.live()).build();
  }

  @Override
  public void close() {
    thread.interrupt(Duration.ofSeconds(CLOSE_SECONDS));
    disk.close();
    HeartbeatStream open = stream;
    if (open != null) {
      open.close();
    }
  }
}
