package io.quorate.health;

import io.quorate.model.RegionId;
import io.quorate.proto.Replication;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What the regions contribute to the health of a cluster, for one state of its stores. A change of
 * one region does not evaluate the others. Not thread-safe.
 */
final class RegionTotals {
  private final Stores stores;
  private final Replication replication;
  private final ReplicaShares shares;
  private final Map<RegionId, Evaluated> regions = new HashMap<>();
  private final Set<RegionId> leaderless = new HashSet<>();

  /** By store: the number of regions that wait for a replica on it. */
  private final Map<Long, Integer> missing = new HashMap<>();

  /** By store: the regions that have no majority without it. */
  private final Map<Long, NavigableSet<Long>> dependents = new HashMap<>();

  /** The number of regions by the voters that they can spare. */
  private final NavigableMap<Integer, Integer> bySpare = new TreeMap<>();

  private record Evaluated(RegionState state, List<Long> awaited, VoterGroup group) {}

  RegionTotals(Stores stores, Replication replication, Collection<RegionState> states) {
    this.stores = stores;
    this.replication = replication;
    this.shares = new ReplicaShares(stores, replication);
    states.forEach(this::put);
  }

  /** Returns these totals if they are valid for the stores; otherwise evaluates all regions. */
  RegionTotals withStores(Stores now, Replication nowReplication) {
    return now.isEqualForRegions(stores) && nowReplication.equals(replication)
        ? this
        : new RegionTotals(
            now, nowReplication, regions.values().stream().map(Evaluated::state).toList());
  }

  /** Adds or replaces a region. */
  void put(RegionState region) {
    RegionId id = region.descriptor().id();
    Evaluated before = regions.get(id);
    if (before != null && before.state().equals(region)) {
      return;
    }
    remove(id);
    List<Long> awaited = shares.awaited(region);
    VoterGroup group = VoterGroup.of(region, awaited, stores);
    regions.put(id, new Evaluated(region, awaited, group));
    if (!region.led()) {
      leaderless.add(id);
    }
    awaited.forEach(store -> count(missing, store, 1));
    count(bySpare, group.spare(), 1);
    group
        .needed()
        .forEach(
            store -> dependents.computeIfAbsent(store, any -> new TreeSet<>()).add(id.value()));
  }

  void remove(RegionId id) {
    Evaluated before = regions.remove(id);
    if (before == null) {
      return;
    }
    leaderless.remove(id);
    before.awaited().forEach(store -> count(missing, store, -1));
    count(bySpare, before.group().spare(), -1);
    before.group().needed().forEach(store -> dependents(store).remove(id.value()));
  }

  private static <K> void count(Map<K, Integer> counts, K key, int change) {
    if (counts.merge(key, change, Integer::sum) == 0) {
      counts.remove(key);
    }
  }

  int size() {
    return regions.size();
  }

  /** Returns a copy. */
  Set<RegionId> leaderless() {
    return Set.copyOf(leaderless);
  }

  /** Returns the number of regions that wait for a replica on the store. */
  int missing(long store) {
    return missing.getOrDefault(store, 0);
  }

  /** Returns whether the region lacks a replica which a store could hold. */
  boolean isIncomplete(RegionState region) {
    Evaluated evaluated = regions.get(region.descriptor().id());
    return evaluated != null && !evaluated.awaited().isEmpty();
  }

  /** Returns the ids of the regions that have no majority without the store. */
  NavigableSet<Long> dependents(long store) {
    return dependents.getOrDefault(store, Collections.emptyNavigableSet());
  }

  /** Returns the lowest number of voters that a region can spare; 0 without regions. */
  int leastSpare() {
    return bySpare.isEmpty() ? 0 : bySpare.firstKey();
  }

  Stream<VoterGroup> groups() {
    return regions.values().stream().map(Evaluated::group);
  }
}
