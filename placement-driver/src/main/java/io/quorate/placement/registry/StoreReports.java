package io.quorate.placement.registry;

import io.quorate.model.DeletionQuota;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.BootstrapRegion;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.proto.StoreStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What each store has reported about itself in the term of a PD leader: its statistics, its
 * replicas, and when it was last alive. Callers pass the time in nanoseconds of one monotonic
 * clock. Not thread-safe; the {@link RegistryHost} uses it under its lock.
 */
public final class StoreReports {
  /**
   * Last report of a store.
   *
   * @param workingNanos time of its last report without a stalled disk, or of its first report
   * @param heldVersion increases whenever {@code held} changes
   */
  private record StoreReport(
      long lastReceivedNanos,
      long workingNanos,
      StoreStats stats,
      Map<RegionId, Held> held,
      long heldVersion) {}

  /** A replica on a store. The id is 0 if the store did not report it. */
  record Held(long replica, long sinceNanos) {}

  private final long openedNanos;
  private final Map<StoreId, StoreReport> stores = new HashMap<>();

  /** When each store that is not older than the leader's term has joined. */
  private final Map<StoreId, Long> joinedNanos = new HashMap<>();

  /** Replicas of each store whose data differs from their leaders', as last reported. */
  private final Map<StoreId, Map<RegionId, Long>> corruptReplicas = new HashMap<>();

  private final Map<StoreId, List<BootstrapRegion>> foundingByStore = new HashMap<>();
  private List<BootstrapRegion> founding = List.of();

  /** The results of {@link #missing} for the replicas of each store and for these regions. */
  private final Map<StoreId, List<BootstrapRegion>> missing = new HashMap<>();

  private Map<RegionId, RegionDescriptor> recorded = Map.of();

  /** Stores that are full, or have less than ample space for deletions. */
  private final SortedSet<StoreId> shortOfSpace = new TreeSet<>();

  /** Stores that read the requests of their clients late. */
  private final Set<StoreId> lagging = new HashSet<>();

  /**
   * @param openedNanos start of the leader's term; stores without a heartbeat count as silent since
   *     then
   */
  StoreReports(long openedNanos) {
    this.openedNanos = openedNanos;
  }

  /**
   * Records a store's heartbeat.
   *
   * @param held regions with a replica on the store, with the replica ids (0: unknown); all of them
   *     if {@code full}, otherwise additional ones
   */
  public void record(
      StoreId store, StoreStats stats, Map<RegionId, Long> held, boolean full, long nowNanos) {
    StoreReport known = stores.get(store);
    Map<RegionId, Held> before = held(store);
    Map<RegionId, Held> added = new HashMap<>();
    held.forEach((region, replica) -> {
      Held same = before.get(region);
      boolean sameReplica = same != null && (replica == 0 || same.replica() == replica);
      added.put(region, sameReplica ? same : new Held(replica, nowNanos));
    });
    Map<RegionId, Held> all = full || known == null ? new HashMap<>() : before;
    boolean changed = full;
    for (long region : stats.getTombstonesList()) {
      changed |= all.remove(new RegionId(region)) != null;
    }
    for (Map.Entry<RegionId, Held> one : added.entrySet()) {
      changed |= !one.getValue().equals(all.put(one.getKey(), one.getValue()));
    }
    if (changed) {
      missing.remove(store);
    }
    long working = known != null && stats.getDiskStalled() ? known.workingNanos() : nowNanos;
    stores.put(
        store,
        new StoreReport(nowNanos, working, stats, all, heldVersion(store) + (changed ? 1 : 0)));
    if (stats.getOutOfSpace() || deletionQuota(stats) < DeletionQuota.AMPLE) {
      shortOfSpace.add(store);
    } else {
      shortOfSpace.remove(store);
    }
    if (stats.getClientLagMs() > 0) {
      lagging.add(store);
    } else {
      lagging.remove(store);
    }
  }

  Set<StoreId> lagging() {
    return lagging;
  }

  static long deletionQuota(StoreStats stats) {
    return DeletionQuota.of(stats.getAvailableBytes(), stats.getReserveBytes());
  }

  /** Returns the stores that last reported a full disk or a limited {@link DeletionQuota}. */
  SortedSet<StoreId> shortOfSpace() {
    return shortOfSpace;
  }

  /** Returns a number that changes with the replicas on the store. */
  long heldVersion(StoreId store) {
    StoreReport reported = stores.get(store);
    return reported == null ? 0 : reported.heldVersion();
  }

  /** Replaces the list of corrupt replicas of the store, by region. */
  public void recordCorrupt(StoreId store, Map<RegionId, Long> replicas) {
    if (replicas.isEmpty()) {
      corruptReplicas.remove(store);
    } else {
      corruptReplicas.put(store, Map.copyOf(replicas));
    }
  }

  /** Returns the ids of all corrupt replicas, by region. */
  public Map<RegionId, Set<Long>> corrupt() {
    Map<RegionId, Set<Long>> all = new HashMap<>();
    corruptReplicas
        .values()
        .forEach(replicas -> replicas.forEach((region, replica) ->
            all.computeIfAbsent(region, any -> new HashSet<>()).add(replica)));
    return all;
  }

  /** Returns the replicas on the store, by region. The caller must not change the map. */
  Map<RegionId, Held> held(StoreId store) {
    StoreReport reported = stores.get(store);
    return reported == null ? Map.of() : reported.held();
  }

  /** Returns the stores that have sent a heartbeat. */
  Set<StoreId> ids() {
    return stores.keySet();
  }

  /** Returns the greatest id of a region or replica on any store. */
  public long highestHeld() {
    long highest = 0;
    for (StoreReport store : stores.values()) {
      for (Map.Entry<RegionId, Held> held : store.held().entrySet()) {
        highest =
            Math.max(highest, Math.max(held.getKey().value(), held.getValue().replica()));
      }
    }
    return highest;
  }

  /**
   * Returns first regions with a peer on this store that the store has not reported as created.
   *
   * @param max maximum number of regions
   */
  public List<BootstrapRegion> missing(ClusterImage image, StoreId store, int max) {
    // Both comparisons are immediate while the image shares these parts with the previous one.
    if (!image.regions().equals(recorded) || !image.founding().equals(founding)) {
      missing.clear();
    }
    recorded = image.regions();
    List<BootstrapRegion> all = missing.computeIfAbsent(
        store,
        any -> foundedOn(image, store).stream()
            .filter(region -> !held(store).containsKey(region.descriptor().id()))
            .filter(region -> stillPeer(image, region, store))
            .toList());
    return all.subList(0, Math.min(max, all.size()));
  }

  /** Without the index, every heartbeat would scan the first regions of all stores. */
  private List<BootstrapRegion> foundedOn(ClusterImage image, StoreId store) {
    if (!image.founding().equals(founding)) {
      founding = image.founding();
      foundingByStore.clear();
      for (BootstrapRegion region : founding) {
        for (Peer peer : region.descriptor().peers()) {
          foundingByStore
              .computeIfAbsent(peer.store(), any -> new ArrayList<>())
              .add(region);
        }
      }
    }
    return foundingByStore.getOrDefault(store, List.of());
  }

  /**
   * Returns whether the original replica is still a member. A replica that was moved away must not
   * be created again.
   */
  private static boolean stillPeer(ClusterImage image, BootstrapRegion founding, StoreId store) {
    RegionDescriptor now = image.regions().get(founding.descriptor().id());
    return now != null
        && founding
            .descriptor()
            .peerOn(store)
            .filter(first -> now.peerOn(store)
                .filter(peer -> peer.replica() == first.replica())
                .isPresent())
            .isPresent();
  }

  public Optional<StoreStats> stats(StoreId store) {
    return Optional.ofNullable(stores.get(store)).map(StoreReport::stats);
  }

  public boolean hasReported(StoreId store) {
    return stores.containsKey(store);
  }

  /**
   * Returns the time since the store's last heartbeat, its join, or the start of the leader's term.
   */
  public Duration silence(StoreId store, long nowNanos) {
    StoreReport reported = stores.get(store);
    return Duration.ofNanos(
        nowNanos - (reported == null ? knownSince(store) : reported.lastReceivedNanos()));
  }

  /** Records that a store has joined, so that the time before does not count as its silence. */
  void joined(StoreId store, long nowNanos) {
    joinedNanos.putIfAbsent(store, nowNanos);
  }

  private long knownSince(StoreId store) {
    return joinedNanos.getOrDefault(store, openedNanos);
  }

  /** Like {@link #silence}, but heartbeats with a stalled disk do not count. */
  Duration outage(StoreId store, long nowNanos) {
    StoreReport reported = stores.get(store);
    return Duration.ofNanos(
        nowNanos - (reported == null ? knownSince(store) : reported.workingNanos()));
  }

  /** Returns the stores that are in service and sent a heartbeat recently, ordered by id. */
  public List<StoreId> alive(ClusterImage image, LivenessLimits limits, long nowNanos) {
    return image.stores().values().stream()
        .filter(store -> hasReported(store.id()))
        .filter(store ->
            limits.judge(store.state(), silence(store.id(), nowNanos)) == StoreDescriptor.State.UP)
        .map(StoreDescriptor::id)
        .toList();
  }

  /** Returns the stores that have reported a replica of the region. */
  public List<StoreId> holders(RegionId region) {
    return ids().stream().filter(store -> held(store).containsKey(region)).toList();
  }
}
