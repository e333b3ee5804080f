package io.quorate.placement.registry;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.StaleRegionCheck;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The region map of a PD leader, according to the heartbeats of its term. {@link StoreReports} has
 * the stores' own reports. The data is never persisted: each leader starts with the regions of the
 * log. Callers pass the time in nanoseconds of one monotonic clock. Not thread-safe; the
 * {@link RegistryHost} uses it under its lock.
 */
public final class HeartbeatTracker {

  /**
   * A replica that is not a member of its region.
   *
   * @param epoch epoch of the region's descriptor without this replica; empty if the region no
   *     longer exists
   */
  public record Stale(RegionId region, Optional<RegionEpoch> epoch, long replica) {}

  /** Result of a region heartbeat. */
  public sealed interface Verdict {
    /** The heartbeat is older than the known state. Nothing changed. */
    record Refused(String why) implements Verdict {}

    /**
     * The new descriptor must wait for reports about the keys that the region covered before.
     * Otherwise the region map would have a gap.
     */
    record Waits() implements Verdict {}

    /**
     * The region map was updated.
     *
     * @param descriptorChanged whether range or members changed, so that the descriptor must be
     *     persisted
     * @param moved whether descriptor or leader changed, so that watchers must be notified
     * @param others other regions whose pending descriptors were added with it
     */
    record Accepted(boolean descriptorChanged, boolean moved, List<RegionInfo> others)
        implements Verdict {
      public Accepted {
        others = List.copyOf(others);
      }
    }
  }

  private static final int MAX_ENDED = 100_000;

  private final long openedNanos;
  private final long timeoutNanos;
  private final TreeMap<Bytes, RegionInfo> byStart = new TreeMap<>();
  private final Map<RegionId, RegionInfo> byId = new HashMap<>();
  private final StoreReports stores;
  private final ReplicaChecks checks = new ReplicaChecks();
  private final PendingRegionUpdates waiting = new PendingRegionUpdates();
  /**
   * Time of the last report by the region's leader; absent after it reported the loss of its
   * leadership. The oldest report is the first.
   */
  private final Map<RegionId, Long> leaderReportedAt = new LinkedHashMap<>();

  private final ChangedRegions changes = new ChangedRegions();

  /** The replicas of each store that were no members of a region in the map at the last search. */
  private final Map<StoreId, NonMembers> nonMembers = new HashMap<>();

  /** @param heldVersion see {@link StoreReports#heldVersion} */
  private record NonMembers(long heldVersion, List<RegionId> regions) {}

  /** Regions that were merged into others, as those reported. Region ids are never reused. */
  private final Set<RegionId> ended = new HashSet<>();

  /**
   * @param image initial cluster state
   * @param nowNanos start of the leader's term; stores without a heartbeat count as silent since
   *     then
   * @param timeoutNanos how long a new descriptor waits for reports about the rest of the range
   *     that it replaces
   */
  public HeartbeatTracker(ClusterImage image, long nowNanos, long timeoutNanos) {
    this.openedNanos = nowNanos;
    this.timeoutNanos = timeoutNanos;
    this.stores = new StoreReports(nowNanos);
    absorb(image);
  }

  /** Returns the stores' reports of the same term. */
  public StoreReports stores() {
    return stores;
  }

  /**
   * Adds regions from the log that are unknown or newer than reported. Returns the added regions.
   */
  public List<RegionInfo> absorb(ClusterImage image) {
    List<RegionInfo> absorbed = new ArrayList<>();
    for (RegionDescriptor descriptor : image.regions().values()) {
      RegionInfo known = byId.get(descriptor.id());
      boolean newer = known == null || known.descriptor().epoch().isOlderThan(descriptor.epoch());
      if (newer && StaleRegionCheck.refusal(descriptor, overlapping(descriptor)).isEmpty()) {
        RegionInfo silent = RegionInfo.silent(descriptor, openedNanos);
        place(silent);
        absorbed.add(silent);
      }
    }
    return absorbed;
  }

  /**
   * Forgets that the region was merged: only lost stores had applied the merge, and the region is
   * recovered.
   */
  public void revived(RegionId region) {
    ended.remove(region);
  }

  /**
   * Records regions that another region reports as merged into it. A full set is cleared: they are
   * reported again.
   */
  public void ended(Collection<Long> regions) {
    if (ended.size() + regions.size() > MAX_ENDED) {
      ended.clear();
    }
    regions.forEach(region -> ended.add(new RegionId(region)));
  }

  /**
   * Checks the report of a region's leader and updates the region map, as TiKV's PD does
   * (core/region.go). The report is also rejected if its term is lower than the known one. With an
   * outdated descriptor, clients still reach a store that knows the newer regions. With a gap in
   * the map, they reach none. So a descriptor that would create a gap must wait.
   *
   * @param children regions that were split from this one, as its leader reports
   */
  public Verdict onRegionReport(RegionInfo region, List<RegionDescriptor> children, long nowNanos) {
    RegionDescriptor descriptor = region.descriptor();
    RegionInfo known = byId.get(descriptor.id());
    boolean isKnown = known != null && known.descriptor().equals(descriptor);
    // The regions of the map do not overlap each other.
    List<RegionDescriptor> overlapping = isKnown ? new ArrayList<>() : overlapping(descriptor);
    overlapping.addAll(waiting.overlapping(descriptor));
    Optional<String> stale = StaleRegionCheck.refusal(descriptor, overlapping);
    if (stale.isPresent()) {
      return new Verdict.Refused(stale.get());
    }
    long term = Math.max(
        known == null ? 0 : known.term(),
        waiting.region(descriptor.id()).map(RegionInfo::term).orElse(0L));
    if (term > region.term()) {
      return new Verdict.Refused("region=" + descriptor.id() + " epoch=" + descriptor.epoch()
          + " was reported by a leader of term " + region.term() + ", but a leader of term " + term
          + " already reported");
    }
    if (leaderReportedAt.remove(descriptor.id()) == null) {
      changes.add(descriptor.id());
    }
    leaderReportedAt.put(descriptor.id(), nowNanos);
    if (known != null && isKnown) {
      boolean moved = !known.leader().equals(region.leader());
      if (moved || !known.health().hasSameReplicaStates(region.health())) {
        changes.add(descriptor.id());
      }
      put(region);
      return new Verdict.Accepted(false, moved, addSplitRegions(children, nowNanos));
    }
    waiting.add(region, children, nowNanos);
    List<RegionInfo> placed = settle(nowNanos);
    return placed.remove(region) ? new Verdict.Accepted(true, true, placed) : new Verdict.Waits();
  }

  /**
   * Records that the store no longer leads these regions. It stays the first store that clients
   * try, since its replica knows the next leader.
   */
  public void lost(StoreId store, Collection<Long> regions) {
    for (long id : regions) {
      RegionInfo region = byId.get(new RegionId(id));
      if (region != null
          && region.leader().filter(peer -> peer.store().equals(store)).isPresent()) {
        leaderReportedAt.remove(region.descriptor().id());
        changes.add(region.descriptor().id());
      }
    }
  }

  /** Forgets the reports that {@link #isLeaderFresh} no longer accepts, which is a change. */
  void expireLeaders(long nowNanos, long silenceMaxNanos) {
    Iterator<Map.Entry<RegionId, Long>> reports = leaderReportedAt.entrySet().iterator();
    while (reports.hasNext()) {
      Map.Entry<RegionId, Long> oldest = reports.next();
      if (nowNanos - oldest.getValue() < silenceMaxNanos) {
        return;
      }
      changes.add(oldest.getKey());
      reports.remove();
    }
  }

  ChangedRegions changes() {
    return changes;
  }

  /**
   * Returns whether the region's leader reported it within this time and has not lost its
   * leadership since.
   */
  boolean isLeaderFresh(RegionId region, long nowNanos, long silenceMaxNanos) {
    Long reported = leaderReportedAt.get(region);
    return reported != null && nowNanos - reported < silenceMaxNanos;
  }

  /** Adds all pending descriptors that no longer create a gap. Returns the changed regions. */
  private List<RegionInfo> settle(long nowNanos) {
    List<RegionInfo> placed = new ArrayList<>();
    boolean more = true;
    while (more) {
      more = false;
      for (PendingRegionUpdates.PendingDescriptor pending : waiting.all()) {
        if (waiting.has(pending)) {
          List<PendingRegionUpdates.PendingDescriptor> ready =
              waiting.ready(pending, this::overlapping);
          boolean over = nowNanos - pending.sinceNanos() >= timeoutNanos;
          for (PendingRegionUpdates.PendingDescriptor one :
              ready.isEmpty() && over ? List.of(pending) : ready) {
            settle(one, nowNanos, placed);
            more = true;
          }
        }
      }
    }
    return placed;
  }

  private void settle(
      PendingRegionUpdates.PendingDescriptor pending, long nowNanos, List<RegionInfo> placed) {
    waiting.remove(pending);
    if (StaleRegionCheck.refusal(pending.descriptor(), overlapping(pending.descriptor()))
        .isEmpty()) {
      place(pending.region());
      placed.add(pending.region());
      placed.addAll(addSplitRegions(pending.children(), nowNanos));
    }
  }

  /**
   * Adds regions that a leader reported as split from its own, unless they or their range are
   * already known.
   */
  private List<RegionInfo> addSplitRegions(List<RegionDescriptor> children, long nowNanos) {
    List<RegionInfo> placed = new ArrayList<>();
    for (RegionDescriptor one : children) {
      if (!byId.containsKey(one.id()) && regions(one.range(), 1).isEmpty()) {
        RegionInfo silent = RegionInfo.silent(one, nowNanos);
        place(silent);
        placed.add(silent);
      }
    }
    return placed;
  }

  /**
   * Returns replicas that the store has held for a while although they are not members of their
   * region. Either the region's leader reported a descriptor without them, or the region was
   * merged. Replicas with an unknown id and regions without a reported leader are omitted.
   */
  public List<Stale> stale(StoreId store, long ageNanos, int max, long nowNanos) {
    List<Stale> stale = new ArrayList<>();
    for (RegionId id : nonMembers(store)) {
      StoreReports.Held held = Objects.requireNonNull(stores.held(store).get(id));
      RegionInfo region = byId.get(id);
      if (stale.size() == max || nowNanos - held.sinceNanos() < ageNanos) {
        continue;
      }
      if (region == null && ended.contains(id)) {
        stale.add(new Stale(id, Optional.empty(), held.replica()));
      } else if (region != null
          && waiting.region(id).isEmpty()
          && region.leader().isPresent()
          && held.replica() != 0) {
        stale.add(new Stale(id, Optional.of(region.descriptor().epoch()), held.replica()));
      }
    }
    return stale;
  }

  /** Searches the store's replicas only if they or the descriptors in the map have changed. */
  private List<RegionId> nonMembers(StoreId store) {
    NonMembers known = nonMembers.get(store);
    if (known != null && known.heldVersion() == stores.heldVersion(store)) {
      return known.regions();
    }
    List<RegionId> found = new ArrayList<>();
    stores.held(store).forEach((id, held) -> {
      RegionInfo region = byId.get(id);
      if (region == null
          || region.descriptor().peers().stream()
              .noneMatch(peer -> peer.replica() == held.replica())) {
        found.add(id);
      }
    });
    nonMembers.put(store, new NonMembers(stores.heldVersion(store), found));
    return found;
  }

  /**
   * Returns regions that stores hold and no leader has reported. A split may have created them, or
   * only lost stores have applied their merge.
   */
  public Map<StoreId, List<RegionId>> unlisted(int max) {
    Map<StoreId, List<RegionId>> unlisted = new HashMap<>();
    for (StoreId store : stores.ids()) {
      List<RegionId> some = stores.held(store).keySet().stream()
          .filter(region -> !byId.containsKey(region))
          .limit(max)
          .toList();
      if (!some.isEmpty()) {
        unlisted.put(store, some);
      }
    }
    return unlisted;
  }

  /** Returns all regions in key order. */
  public List<RegionInfo> regions() {
    return List.copyOf(byStart.values());
  }

  /** Returns why this descriptor is outdated; empty if it is the newest known one. */
  public Optional<String> refusal(RegionDescriptor region) {
    return StaleRegionCheck.refusal(region, overlapping(region));
  }

  public Optional<RegionInfo> region(RegionId id) {
    return Optional.ofNullable(byId.get(id));
  }

  /**
   * Returns the regions that overlap the range in key order.
   *
   * @param max maximum number of regions
   */
  public List<RegionInfo> regions(KeyRange range, int max) {
    List<RegionInfo> found = new ArrayList<>();
    Bytes from = byStart.floorKey(range.start());
    for (RegionInfo region :
        byStart.tailMap(from == null ? range.start() : from).values()) {
      Bytes start = region.descriptor().range().start();
      boolean behind = !range.isUnbounded() && start.compareTo(range.end()) >= 0;
      if (found.size() == max || behind) {
        break;
      }
      if (region.descriptor().range().overlaps(range)) {
        found.add(region);
      }
    }
    return found;
  }

  public int regionCount() {
    return byId.size();
  }

  /** Returns the start of the leader's term. */
  public long openedNanos() {
    return openedNanos;
  }

  ReplicaChecks checks() {
    return checks;
  }

  private List<RegionDescriptor> overlapping(RegionDescriptor region) {
    List<RegionDescriptor> overlapping = new ArrayList<>();
    for (RegionInfo reported : regions(region.range(), Integer.MAX_VALUE)) {
      overlapping.add(reported.descriptor());
    }
    RegionInfo same = byId.get(region.id());
    if (same != null) {
      overlapping.add(same.descriptor());
    }
    return overlapping;
  }

  /** Adds a region with a new descriptor, and removes those that it replaces. */
  private void place(RegionInfo region) {
    nonMembers.clear();
    changes.add(region.descriptor().id());
    for (RegionDescriptor overlapping : overlapping(region.descriptor())) {
      RegionInfo gone = byId.remove(overlapping.id());
      if (gone != null) {
        changes.add(overlapping.id());
        byStart.remove(gone.descriptor().range().start());
        if (!overlapping.id().equals(region.descriptor().id())) {
          leaderReportedAt.remove(overlapping.id());
          checks.remove(overlapping.id());
        }
      }
    }
    put(region);
  }

  private void put(RegionInfo region) {
    byId.put(region.descriptor().id(), region);
    byStart.put(region.descriptor().range().start(), region);
  }
}
