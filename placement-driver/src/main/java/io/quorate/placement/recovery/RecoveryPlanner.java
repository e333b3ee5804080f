package io.quorate.placement.recovery;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.placement.recovery.StuckRegion.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Finds the regions that lost the majority of their voters, and plans how each continues with its
 * surviving replicas. Uses the regions that PD knows and the reports of the surviving stores.
 * Deterministic.
 */
public final class RecoveryPlanner {
  /**
   * Membership changes that only the lost replicas may have seen. The value is far above the
   * possible number.
   */
  private static final long UNREPORTED_CHANGES = 1_000;

  private final Map<RegionId, RegionDescriptor> known = new TreeMap<>();
  private final TreeMap<Bytes, RegionDescriptor> byStart = new TreeMap<>();
  /** Regions created by splits that PD does not know yet. */
  private final List<RegionDescriptor> unreported = new ArrayList<>();

  /** Reported regions with another range than PD knows, and regions that a log will create. */
  private final List<RegionDescriptor> changed = new ArrayList<>();

  private final Map<RegionId, RegionDescriptor> unborn = new TreeMap<>();
  private final Map<Long, RegionDescriptor> joint;
  private final BiPredicate<RegionId, StoreId> countsAsVoter;
  private final Set<StoreId> lost;
  private final Map<RegionId, Map<StoreId, Optional<Survivor>>> reports;

  /**
   * Prepares the plan.
   *
   * @param regions the regions that PD knows
   * @param lost stores that will never return
   * @param reports by region and store; empty if a store has no replica that can continue the
   *     region
   */
  public RecoveryPlanner(
      Collection<RegionDescriptor> regions,
      Set<StoreId> lost,
      Map<RegionId, Map<StoreId, Optional<Survivor>>> reports) {
    this(regions, lost, reports, List.of(), Map.of());
  }

  /**
   * Prepares the plan with the changes that the survivors' logs have not completed.
   *
   * @param children regions that unapplied splits will create
   * @param joint by replica id: the region with its next members, if that log ends in a joint
   *     configuration
   */
  public RecoveryPlanner(
      Collection<RegionDescriptor> regions,
      Set<StoreId> lost,
      Map<RegionId, Map<StoreId, Optional<Survivor>>> reports,
      Collection<RegionDescriptor> children,
      Map<Long, RegionDescriptor> joint) {
    this(regions, lost, reports, children, joint, (region, store) -> false);
  }

  /**
   * Prepares the plan with the replicas' part in elections.
   *
   * @param countsAsVoter whether the replica votes and follows even without data, or for a
   *     candidate that its log does not list
   */
  public RecoveryPlanner(
      Collection<RegionDescriptor> regions,
      Set<StoreId> lost,
      Map<RegionId, Map<StoreId, Optional<Survivor>>> reports,
      Collection<RegionDescriptor> children,
      Map<Long, RegionDescriptor> joint,
      BiPredicate<RegionId, StoreId> countsAsVoter) {
    this.joint = joint;
    this.countsAsVoter = countsAsVoter;
    for (RegionDescriptor region : regions) {
      known.put(region.id(), region);
      byStart.put(region.range().start(), region);
    }
    this.lost = lost;
    this.reports = reports;
    reports.forEach((id, reported) -> newest(id, reported).ifPresent(region -> {
      RegionDescriptor listed = known.get(id);
      if (listed == null) {
        unreported.add(region);
      } else if (!listed.range().equals(region.range())) {
        changed.add(region);
      }
    }));
    children.stream()
        .filter(child -> replicas(child.id()).isEmpty())
        .forEach(child -> unborn.put(child.id(), child));
    changed.addAll(unborn.values());
  }

  /** Returns all regions without a majority, ordered by id. */
  public List<StuckRegion> plan() {
    Map<RegionId, StuckRegion> stuck = new TreeMap<>();
    known.keySet().forEach(region -> evaluate(region).ifPresent(found -> stuck.put(region, found)));
    unreported.forEach(
        region -> evaluate(region.id()).ifPresent(found -> stuck.put(region.id(), found)));
    for (RegionDescriptor child : unborn.values()) {
      StuckRegion found = stuck.get(child.id());
      if (found == null
          ? !known.containsKey(child.id()) && isStuck(child, lost)
          : found.state() == State.GONE) {
        stuck.put(
            child.id(),
            new StuckRegion(
                child,
                State.RECOVERABLE,
                List.of(),
                true,
                "is split off when its parent is recovered",
                Optional.empty()));
      }
    }
    List<StuckRegion> plan = new ArrayList<>();
    for (StuckRegion region : stuck.values()) {
      StuckRegion evaluated = withOrder(region, stuck);
      if (evaluated.state() != State.BLOCKED || !isLeftover(evaluated, stuck)) {
        plan.add(evaluated);
      }
    }
    return plan;
  }

  /**
   * Whether the region was merged: PD does not know it, and a newer region with a majority owns all
   * its keys.
   */
  private boolean isLeftover(StuckRegion region, Map<RegionId, StuckRegion> stuck) {
    RegionDescriptor descriptor = region.survivors().get(0).region();
    return !known.containsKey(descriptor.id())
        && others(descriptor).stream()
            .anyMatch(other -> !stuck.containsKey(other.id())
                && other.epoch().version() > descriptor.epoch().version()
                && other.range().contains(descriptor.range()));
  }

  /** Returns whether the voters have no majority without these stores. */
  public static boolean isStuck(RegionDescriptor region, Set<StoreId> lost) {
    long voters = voters(region);
    long lostVoters = region.peers().stream()
        .filter(peer -> peer.role() == PeerRole.VOTER && lost.contains(peer.store()))
        .count();
    return voters - lostVoters < majority(voters);
  }

  private static long voters(RegionDescriptor region) {
    return region.peers().stream().filter(peer -> peer.role() == PeerRole.VOTER).count();
  }

  private static long majority(long voters) {
    return voters / 2 + 1;
  }

  private Optional<StuckRegion> evaluate(RegionId id) {
    Map<StoreId, Optional<Survivor>> reported = reports.getOrDefault(id, Map.of());
    Optional<RegionDescriptor> newest = newest(id, reported);
    if (newest.isEmpty()) {
      return Optional.empty();
    }
    RegionDescriptor region = newest.get();
    List<StoreId> silent = region.peers().stream()
        .map(Peer::store)
        .filter(store -> !lost.contains(store) && !reported.containsKey(store))
        .toList();
    List<Survivor> replicas = replicas(id);
    if (!isStuck(region, lost) && !(silent.isEmpty() && cannotElect(region, replicas))) {
      return Optional.empty();
    }
    List<Survivor> survivors = replicas.stream()
        .filter(one -> one.equals(replicas.get(0)) || canElect(one, replicas.get(0)))
        .toList();
    // No count of survivors rules a loss out: the lost voters may have removed one of them.
    boolean loss = true;
    if (!silent.isEmpty()) {
      return Optional.of(new StuckRegion(
          region,
          State.WAITING,
          survivors,
          loss,
          "no report from stores " + silent + " yet: start them, or add them to the lost stores",
          Optional.empty()));
    }
    return Optional.of(
        survivors.isEmpty()
            ? new StuckRegion(
                region, State.GONE, survivors, true, "no replica survived", Optional.empty())
            : new StuckRegion(region, State.RECOVERABLE, survivors, loss, "", Optional.empty()));
  }

  /** Returns the reported replicas, including former members, the best first. */
  private List<Survivor> replicas(RegionId id) {
    return reports.getOrDefault(id, Map.of()).values().stream()
        .flatMap(Optional::stream)
        .filter(one -> !lost.contains(one.store()))
        .sorted(Comparator.comparingLong(Survivor::logTerm)
            .thenComparingLong(Survivor::logIndex)
            .thenComparing(RecoveryPlanner::mayCampaign)
            .reversed()
            .thenComparing(Survivor::store))
        .toList();
  }

  /**
   * Returns whether the loss keeps the best replica from being elected. It needs a majority of each
   * configuration at the end of its own log.
   */
  private boolean cannotElect(RegionDescriptor newest, List<Survivor> replicas) {
    if (replicas.isEmpty() || replicas.stream().anyMatch(Survivor::leading)) {
      return false;
    }
    Survivor best =
        replicas.stream().filter(RecoveryPlanner::mayCampaign).findFirst().orElse(replicas.get(0));
    Set<StoreId> absent = new HashSet<>(lost);
    // These refuse their votes, since their logs are newer.
    replicas.subList(0, replicas.indexOf(best)).forEach(one -> absent.add(one.store()));
    reports.getOrDefault(newest.id(), Map.of()).forEach((store, report) -> {
      if (!countsAsVoter.test(newest.id(), store)
          && report.filter(voter -> knows(voter, best)).isEmpty()) {
        absent.add(store);
      }
    });
    return Stream.of(best.region(), joint.getOrDefault(best.replica(), best.region()))
        .anyMatch(members -> isStuck(members, absent)
            && members.peers().stream().anyMatch(peer -> lost.contains(peer.store())));
  }

  private boolean knows(Survivor voter, Survivor candidate) {
    return voter.equals(candidate)
        || isVoter(candidate, voter.region())
        || isVoter(candidate, joint.getOrDefault(voter.replica(), voter.region()));
  }

  /** Release 0.7 refuses the pre-votes of a candidate that its log does not list as a voter. */
  private static boolean canElect(Survivor voter, Survivor candidate) {
    return mayCampaign(candidate)
        && isVoter(candidate, voter.region())
        && isVoter(voter, candidate.region());
  }

  private static boolean mayCampaign(Survivor replica) {
    return isVoter(replica, replica.region());
  }

  private static boolean isVoter(Survivor replica, RegionDescriptor region) {
    return region.peers().contains(new Peer(replica.store(), replica.replica(), PeerRole.VOTER));
  }

  private Optional<RegionDescriptor> newest(
      RegionId id, Map<StoreId, Optional<Survivor>> reported) {
    List<RegionDescriptor> descriptors = new ArrayList<>();
    reported.values().forEach(report -> report.ifPresent(one -> descriptors.add(one.region())));
    RegionDescriptor lastReport = known.get(id);
    if (lastReport != null) {
      descriptors.add(lastReport);
    }
    return descriptors.stream()
        .max(Comparator.comparingLong(
                (RegionDescriptor descriptor) -> descriptor.epoch().membership())
            .thenComparingLong(descriptor -> descriptor.epoch().version()));
  }

  /**
   * Lets the region go on in the range of its best survivor, unless others go on to own a part of
   * that by a later version.
   */
  private StuckRegion withOrder(StuckRegion region, Map<RegionId, StuckRegion> stuck) {
    if (region.state() != State.RECOVERABLE || region.survivors().isEmpty()) {
      return region;
    }
    Survivor best = region.survivors().get(0);
    RegionEpoch newest = region.region().epoch();
    long version = Math.max(newest.version(), best.region().epoch().version());
    for (RegionDescriptor other : others(best.region())) {
      if (other.epoch().version() <= best.region().epoch().version()) {
        continue;
      }
      if (hasSuccessor(other, best.region().range(), stuck)) {
        return new StuckRegion(
            region.region(),
            State.BLOCKED,
            region.survivors(),
            region.writesMayBeLost(),
            "the surviving replicas missed a split or merge: region " + other.id() + " owns "
                + other.range().intersect(best.region().range()) + " with a newer region epoch",
            Optional.empty());
      }
      version = Math.max(version, other.epoch().version());
    }
    List<Peer> voters = region.survivors().stream()
        .map(one -> new Peer(one.store(), one.replica(), PeerRole.VOTER))
        .toList();
    RegionEpoch least = new RegionEpoch(version + 1, newest.membership() + UNREPORTED_CHANGES);
    return new StuckRegion(
        region.region(),
        State.RECOVERABLE,
        region.survivors(),
        region.writesMayBeLost(),
        region.detail(),
        Optional.of(new StuckRegion.Order(best.region().epoch(), voters, least)));
  }

  /**
   * Whether another region still owns keys of the range after its own recovery, which restores the
   * range of its best survivor.
   */
  private boolean hasSuccessor(
      RegionDescriptor other, KeyRange range, Map<RegionId, StuckRegion> stuck) {
    StuckRegion overlapping = stuck.get(other.id());
    if (overlapping != null && overlapping.state() == State.GONE) {
      return false;
    }
    RegionDescriptor next = overlapping != null && overlapping.state() == State.RECOVERABLE
        ? overlapping.survivors().stream()
            .map(Survivor::region)
            .findFirst()
            .orElse(overlapping.region())
        : newest(other.id(), reports.getOrDefault(other.id(), Map.of())).orElse(other);
    return next.range().overlaps(range);
  }

  /** Other regions that overlap the shape, as PD or their own survivors know them. */
  private List<RegionDescriptor> others(RegionDescriptor descriptor) {
    List<RegionDescriptor> others = new ArrayList<>();
    Bytes from = byStart.floorKey(descriptor.range().start());
    for (RegionDescriptor other :
        byStart.tailMap(from == null ? descriptor.range().start() : from).values()) {
      if (!descriptor.range().isUnbounded()
          && other.range().start().compareTo(descriptor.range().end()) >= 0) {
        break;
      }
      others.add(other);
    }
    others.addAll(unreported);
    others.addAll(changed);
    others.removeIf(
        other -> other.id().equals(descriptor.id()) || !other.range().overlaps(descriptor.range()));
    return others;
  }
}
