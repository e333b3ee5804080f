package io.quorate.store.background;

import io.quorate.client.placement.PlacementClient;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.Bytes;
import io.quorate.model.PeerRole;
import io.quorate.model.Protocol;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.NewRegionIds;
import io.quorate.proto.StoreStats;
import io.quorate.region.command.Split;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.serve.RegionStats;
import io.quorate.region.split.BusyRegions;
import io.quorate.region.split.LoadSample;
import io.quorate.region.split.SplitKeys;
import io.quorate.region.split.SplitLimits;
import io.quorate.region.storage.KeySizeHistogram;
import io.quorate.region.storage.RegionCounters;
import io.quorate.store.SplitConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Splits regions that this store leads when they are too large or own too many leases, or by PD's
 * command. Also samples their load, by which PD decides. Splits one region at a time, since it
 * scans the data to find the keys.
 *
 * <p>Owner: {@code StoreNode}. Has its own thread. Commands may come from any thread.
 */
public final class SplitLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SplitLoop.class);
  private static final int CLOSE_SECONDS = 5;
  /** A region whose borders are at most so long takes little memory compared with its data. */
  private static final int SHORT_KEY_BYTES = 4 << 10;

  /** Time until a region is scanned again whose split has found no memory. */
  private static final long POSTPONE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A scan that has led to no split is repeated after this multiple of its time. */
  private static final int PAUSE_PER_SCAN = 10;

  /** A move postpones the split of a region up to this size, or twice the largest split size. */
  private static final long MOVING_BYTES = 2L << 30;

  /** Reason of the only splits that may cross the boundary of a namespace. */
  private static final String NAMESPACE = "new namespace";

  /**
   * Maximum number of splits, and of moves, that wait for the thread. Further commands are dropped,
   * and PD repeats them.
   */
  private static final int MAX_ORDERED = 256;

  private final SplitConfig config;
  private final StoreEngine engine;
  private final PlacementClient placement;
  private final TaskScheduler thread;
  /**
   * Regions with a waiting split command. PD repeats a command long before the scan of a region
   * ends.
   */
  private final Set<RegionId> ordered = ConcurrentHashMap.newKeySet();

  /** Regions whose move waits for a check of the sizes. */
  private final Set<RegionId> moving = ConcurrentHashMap.newKeySet();

  private final BusyRegions busyRegions;

  /** Does not depend on the stores, so that it is already reported when a further one joins. */
  private volatile boolean splitsDue;

  // Confined to the thread.
  private final Map<RegionId, Long> busyAt = new HashMap<>();
  private final Map<RegionId, Long> postponedUntil = new HashMap<>();
  private final Map<RegionId, RegionCounters> indivisibleAt = new HashMap<>();
  private final Map<RegionId, Integer> leasesAt = new HashMap<>();
  private long loadCheckedAt;

  /** @param busyRegions receives the load of the led regions */
  public SplitLoop(
      SplitConfig config, StoreEngine engine, PlacementClient placement, BusyRegions busyRegions) {
    this.busyRegions = busyRegions;
    this.config = config;
    this.engine = engine;
    this.placement = placement;
    this.thread = new TaskScheduler("store-" + engine.self() + "-splits");
  }

  public void start() {
    loadCheckedAt = System.nanoTime();
    thread.task("check of the region sizes", this::checkSizes).every(config.sizeEvery());
    thread.task("check of the region loads", this::checkLoad).every(config.loadEvery());
  }

  private void checkSizes() {
    postponedUntil.values().removeIf(until -> System.nanoTime() - until >= 0);
    indivisibleAt.keySet().removeIf(id -> engine.region(id).isEmpty());
    leasesAt.keySet().removeIf(id -> engine.region(id).isEmpty());
    List<RegionHost> led = engine.led();
    List<RegionHost> large = new ArrayList<>();
    for (RegionHost region : led) {
      RegionDescriptor now = region.descriptor();
      if (!splitByLeases(region, now.epoch())
          && isTooLarge(region, config.limits())
          && !postponedUntil.containsKey(now.id())
          && mayBeDivisible(region)) {
        large.add(region);
      }
    }
    SplitLimits limits = config.limits();
    if (large.isEmpty() || limits.maxBytes() == limits.bytes()) {
      splitsDue = !large.isEmpty();
      splitDue(large, limits, 0);
      return;
    }
    await(placement.stores(), "statistics of the stores").ifPresent(cluster -> {
      double regionsPerStore = regionsPerStore(cluster, led);
      splitsDue =
          large.stream().anyMatch(region -> isTooLarge(region, limits.grownFor(regionsPerStore)));
      splitDue(
          large,
          ClusterSize.isFullyReplicated(cluster)
              ? limits.whileFullyReplicated(ClusterSize.safeRegionBytes(cluster))
              : limits,
          regionsPerStore);
    });
  }

  /** Thread-safe. */
  public void addTo(StoreStats.Builder stats) {
    stats.setSplitsDue(splitsDue);
  }

  private boolean mayBeDivisible(RegionHost region) {
    RegionCounters scanned = indivisibleAt.get(region.descriptor().id());
    return scanned == null
        || region
            .counters()
            .filter(now -> SplitKeys.isWorthAnotherScan(scanned, now))
            .isPresent();
  }

  private void splitDue(List<RegionHost> regions, SplitLimits lowest, double regionsPerStore) {
    SplitLimits limits = lowest.grownFor(regionsPerStore);
    Map<RegionDescriptor, RegionCounters> sizes = new HashMap<>();
    for (RegionHost region : regions) {
      RegionDescriptor now = region.descriptor();
      if (!waitsForMove(region, now)) {
        region.counters().ifPresent(size -> sizes.put(now, size));
      }
    }
    List<RegionDescriptor> due = lowest.due(sizes, regionsPerStore);
    for (RegionHost region : regions) {
      RegionDescriptor now = region.descriptor();
      if (due.contains(now)) {
        splitBySize(region, now.epoch(), limits);
      }
    }
  }

  /**
   * Returns whether a learner is receiving the region. A split would make it receive a part again.
   */
  private boolean waitsForMove(RegionHost region, RegionDescriptor now) {
    List<Long> pending = region.health().pending();
    long bytes = region.counters().map(RegionCounters::bytes).orElse(0L);
    return (bytes < MOVING_BYTES || bytes / 2 < config.limits().maxBytes())
        && now.peers().stream()
            .anyMatch(peer -> peer.role() == PeerRole.LEARNER && pending.contains(peer.replica()));
  }

  /**
   * Begins a move of the region, unless the region splits first. A joining store lowers the limits
   * and receives its first move at once, so a large region waits for a new check. A region of
   * unknown size drops the command, and PD repeats it. The repair of a failed replica waits for
   * neither. Thread-safe.
   */
  public void splitOrMove(RegionHost region, Runnable move) {
    RegionDescriptor before = region.descriptor();
    boolean repairs = !region.health().down().isEmpty();
    if (!repairs && region.awaitsCount()) {
      LOG.debug("move waits until the region is counted: region={}", before.id());
    } else if (repairs || !isTooLarge(region, config.limits())) {
      move.run();
    } else if (moving.size() < MAX_ORDERED && moving.add(before.id())) {
      thread.execute(() -> {
        try {
          checkSizes();
        } finally {
          moving.remove(before.id());
          // Otherwise PD repeats its command as soon as the split is reported.
          if (region.descriptor().epoch().equals(before.epoch())) {
            move.run();
          }
        }
      });
    }
  }

  private static boolean isTooLarge(RegionHost region, SplitLimits limits) {
    return region.counters().filter(limits::isReachedBy).isPresent();
  }

  private void splitBySize(RegionHost region, RegionEpoch epoch, SplitLimits limits) {
    RegionId id = region.descriptor().id();
    Optional<RegionCounters> counters = region.counters();
    long began = System.nanoTime();
    KeySizeHistogram size = region.measureWithHistory(config.maxVersions());
    long scanNanos = System.nanoTime() - began;
    List<Bytes> keys = SplitKeys.bySize(size, limits);
    if (keys.isEmpty() && isTooLarge(region, limits)) {
      // The last key has most of the data, or the scan has ended early. Without a split, every
      // check would scan again.
      keys = SplitKeys.middle(size).stream().toList();
    }
    if (keys.isEmpty()) {
      // All versions belong to one key.
      counters.ifPresent(scanned -> indivisibleAt.put(id, scanned));
    }
    // Splits at short keys always pass, since they keep regions small enough to be moved.
    if (keys.stream().anyMatch(key -> key.length() > SHORT_KEY_BYTES)
        && !region.hasMemoryForSplit(keys)) {
      LOG.warn(
          "region not split, its long keys exceed the namespace's memory for replicas; raise --memory: region={}",
          id);
      postponedUntil.put(id, System.nanoTime() + POSTPONE_NANOS);
      return;
    }
    if (split(region, epoch, keys, "size " + size.bytes() + " B, " + size.keys() + " keys")
        .isEmpty()) {
      postponedUntil.put(id, System.nanoTime() + PAUSE_PER_SCAN * scanNanos);
    }
  }

  /**
   * Splits between lease ids, which no key may do if all keys have a common prefix. Returns whether
   * it did.
   */
  private boolean splitByLeases(RegionHost region, RegionEpoch epoch) {
    int count = region.leases().count();
    Bytes prefix = NamespaceKeys.prefix(NamespaceKeys.of(region.descriptor().range()));
    Integer before = leasesAt.put(region.descriptor().id(), count);
    return SplitKeys.isDueByLeases(
            count, before == null ? 0 : before, Protocol.MAX_LEASES_PER_REGION)
        && await(region.leases().ids(), "leases of " + region.descriptor().id())
            .map(ids -> SplitKeys.byLeases(ids, Protocol.MAX_LEASES_PER_REGION).stream()
                .map(prefix::concat)
                .toList())
            .filter(keys -> !keys.isEmpty()
                && !split(region, epoch, keys, count + " leases").isEmpty())
            .isPresent();
  }

  /** Returns the number of the cluster's regions, divided by the number of its stores. */
  private double regionsPerStore(ListStoresResponse cluster, List<RegionHost> led) {
    // The further replica of a move must not lower its region's limits.
    int replicas = led.stream()
        .mapToInt(region -> region.descriptor().peers().size())
        .min()
        .orElseThrow();
    // Each namespace has one region however small it is. These must not make all others grow.
    long namespaces = engine.regions().stream()
        .filter(region -> NamespaceKeys.isBoundary(region.descriptor().range().start()))
        .count();
    // PD's numbers do not include the latest splits yet.
    double held = Math.max(
        ClusterSize.replicasPerStore(cluster).orElse(0), engine.regions().size());
    return Math.max(0, held - (double) namespaces) / replicas;
  }

  private static Set<RegionId> ids(List<RegionHost> regions) {
    return regions.stream().map(region -> region.descriptor().id()).collect(Collectors.toSet());
  }

  private void checkLoad() {
    long now = System.nanoTime();
    double seconds = (now - loadCheckedAt) / 1e9;
    loadCheckedAt = now;
    List<RegionHost> led = engine.led();
    Set<RegionId> ids = ids(led);
    busyAt.keySet().retainAll(ids);
    Map<RegionDescriptor, LoadSample.Window> windows = new HashMap<>();
    for (RegionHost region : led) {
      RegionDescriptor descriptor = region.descriptor();
      RegionStats stats = region.stats();
      Long busy = stats.readKeys() + stats.writtenKeys();
      if (busy.equals(busyAt.put(descriptor.id(), busy))) {
        // There were no requests since the last check, so the region need not be woken.
        continue;
      }
      await(region.takeLoad(), "load of " + descriptor.id())
          .ifPresent(window -> windows.put(descriptor, window));
    }
    busyRegions.add(ids, windows, seconds);
  }

  /** Queues a split command. Without keys the region is split in the middle of its data. */
  public void order(RegionId id, RegionEpoch epoch, List<Bytes> keys, boolean startsNamespaces) {
    if (ordered.size() >= MAX_ORDERED || !ordered.add(id)) {
      return;
    }
    thread.execute(() -> {
      try {
        engine
            .region(id)
            .ifPresent(region ->
                splitByOrder(region, epoch, keys, startsNamespaces ? NAMESPACE : "order"));
      } finally {
        ordered.remove(id);
      }
    });
  }

  private void splitByOrder(RegionHost region, RegionEpoch epoch, List<Bytes> keys, String reason) {
    RegionDescriptor now = region.descriptor();
    if (!now.epoch().equals(epoch) || !region.leading()) {
      LOG.info(
          "split command ignored, the region changed: region={} epoch={}", now.id(), now.epoch());
      return;
    }
    List<Bytes> at = keys.isEmpty()
        ? SplitKeys.middle(region.measure(config.maxVersions())).stream().toList()
        : keys.stream().distinct().sorted().toList();
    if (at.isEmpty()) {
      LOG.info("region not split, it has fewer than two keys: region={}", now.id());
    } else {
      split(region, epoch, at, reason);
    }
  }

  /** Returns the parts; none if the region was not split. */
  private List<RegionDescriptor> split(
      RegionHost region, RegionEpoch epoch, List<Bytes> wanted, String reason) {
    RegionDescriptor now = region.descriptor();
    boolean startsNamespaces = reason.equals(NAMESPACE);
    List<Bytes> keys = wanted.stream()
        .filter(key -> startsNamespaces || NamespaceKeys.maySplit(now.range(), key))
        .toList();
    if (keys.isEmpty()) {
      return List.of();
    }
    if (!now.epoch().equals(epoch) || !region.leading()) {
      LOG.info(
          "region not split, the region changed: region={} reason={} epoch={}",
          now.id(),
          reason,
          now.epoch());
      return List.of();
    }
    return await(placement.requestSplit(now, keys.size()), "ids for region " + now.id())
        .flatMap(ids -> {
          engine.splitPreparation().prepare(now, config.timeout());
          LOG.info(
              "splitting region: region={} epoch={} reason={} split_keys={}",
              now.id(),
              epoch,
              reason,
              keys.size());
          return await(
              region.split(entry(epoch, keys, ids, startsNamespaces)),
              "split of region " + now.id());
        })
        .orElse(List.of());
  }

  private static Split entry(
      RegionEpoch epoch, List<Bytes> keys, List<NewRegionIds> ids, boolean startsNamespaces) {
    List<Split.NewRegion> newRegions = new ArrayList<>(keys.size());
    for (int i = 0; i < Math.min(keys.size(), ids.size()); i++) {
      newRegions.add(new Split.NewRegion(
          keys.get(i), new RegionId(ids.get(i).getRegionId()), ids.get(i).getReplicaIdsList()));
    }
    return new Split(epoch, newRegions, startsNamespaces);
  }

  private <T> Optional<T> await(CompletableFuture<T> future, String what) {
    try {
      return Optional.of(future.get(config.timeout().toMillis(), TimeUnit.MILLISECONDS));
    } catch (ExecutionException e) {
      LOG.info("split step failed: step={} cause={}", what, String.valueOf(e.getCause()));
    } catch (TimeoutException e) {
      LOG.info("split step timed out: step={} timeout={}", what, config.timeout());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Optional.empty();
  }

  @Override
  public void close() {
    thread.interrupt(Duration.ofSeconds(CLOSE_SECONDS));
  }
}
