package io.quorate.placement.schedule;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.RegionInfo;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operators planned so far, and a copy of the view's store totals that includes their effect.
 * So one round does not send everything to the same store. Not thread-safe; used within one call of
 * a scheduler.
 */
final class SchedulingPlan {
  /**
   * Smaller replicas count only a fifth against the store limits (as in TiKV's PD,
   * schedule/operator/influence.go).
   */
  private static final long SMALL_BYTES = 20L << 20;

  private static final double SMALL_COST = 0.2;

  private final ClusterView view;
  private final StoreView[] stores;
  private final List<Operator> planned = new ArrayList<>();
  private final Set<RegionId> taken = new HashSet<>();

  /** Running and planned operators by the index of each store they count against. Filled on use. */
  private final Map<Operator.Kind, int[]> operators = new EnumMap<>(Operator.Kind.class);

  private @Nullable Isolation isolation;
  private @Nullable Set<Bytes> mergeBorders;
  private @Nullable Set<StoreId> moving;

  SchedulingPlan(ClusterView view) {
    this.view = view;
    stores = view.storesCopy();
  }

  static double cost(RegionInfo region) {
    return isSmall(region) ? SMALL_COST : 1;
  }

  static boolean isSmall(RegionInfo region) {
    return region.approximateBytes() < SMALL_BYTES;
  }

  ClusterView view() {
    return view;
  }

  /** Returns the distances of the stores, which are computed at the first call. */
  Isolation isolation(ScheduleConfig config) {
    if (isolation == null) {
      isolation = new Isolation(view, config);
    }
    return isolation;
  }

  StoreView store(int index) {
    return stores[index];
  }

  StoreView[] stores() {
    return stores;
  }

  int storeCount() {
    return stores.length;
  }

  List<Operator> planned() {
    return planned;
  }

  void add(Operator operator) {
    count(operator, operators(operator.kind()));
    planned.add(operator);
    taken.add(operator.id());
    moving = null;
    influence(operator, operator.region(), /* admitted= */ false);
  }

  /** Returns whether fewer operators of this kind than the limit count against the store. */
  boolean isBelowLimit(int store, Operator.Kind kind, int limit) {
    return operators(kind)[store] < limit;
  }

  /**
   * Returns whether each store that the operator counts against is below the limit for its kind,
   * and its copies can run now.
   */
  boolean isBelowLimit(Operator operator, int limit) {
    return countedStores(operator).allMatch(store -> isBelowLimit(store, operator.kind(), limit))
        && hasSlots(operator);
  }

  /** Returns whether the new copies of the operator can run now. */
  boolean hasSlots(Operator operator) {
    return operator.idsWanted() == 0
        || receivers(operator)
            .mapToInt(view::indexOf)
            .allMatch(to -> hasSlots(operator.kind(), operator.region(), to));
  }

  /** Returns whether the region's leader can copy it to the store now. */
  boolean hasSlots(Operator.Kind kind, RegionInfo region, int to) {
    int from = leader(region);
    if (kind != Operator.Kind.REPLICA
        && CopySlots.isQuick(region)
        && waitsForSaturatedStore(region)) {
      return false;
    }
    return CopySlots.neededBy(region) == 0
        || (from >= 0
            && stores[from].quota().slots().maySend(kind)
            && stores[to].quota().slots().mayReceive(kind));
  }

  /**
   * A move costs each store of its region a change of members, and often an election, however small
   * the region is. So quick moves of a saturated store take turns, except for repairs. Long ones
   * must not, since their copies alone can saturate a store.
   */
  private boolean waitsForSaturatedStore(RegionInfo region) {
    return region.descriptor().peers().stream().map(Peer::store).anyMatch(store -> {
      int index = view.indexOf(store);
      return index >= 0
          && stores[index].saturation().isSaturated()
          && !stores[index].quota().slots().equals(CopySlots.UNLIMITED)
          && moving().contains(store);
    });
  }

  /** Returns the stores of the regions that an operator copies. */
  private Set<StoreId> moving() {
    if (moving == null) {
      moving = Stream.concat(view.busy().running().values().stream(), planned.stream())
          .filter(operator -> !operator.copiesFrom(0).isEmpty())
          .flatMap(operator -> operator.region().descriptor().peers().stream())
          .map(Peer::store)
          .collect(Collectors.toSet());
    }
    return moving;
  }

  private int[] operators(Operator.Kind kind) {
    return operators.computeIfAbsent(kind, any -> {
      int[] counts = new int[stores.length];
      view.busy().running().values().stream()
          .filter(running -> running.kind() == kind)
          .forEach(running -> count(running, counts));
      return counts;
    });
  }

  private void count(Operator operator, int[] counts) {
    countedStores(operator).forEach(store -> counts[store]++);
  }

  /**
   * Returns the stores against whose limit the operator counts. A repair counts where data are sent
   * and received. If the store that loses the replica counted, the repairs of a lost store would
   * share one limit in a cluster of any size.
   */
  private IntStream countedStores(Operator operator) {
    Stream<StoreId> counted = operator.kind() == Operator.Kind.REPLICA
        ? Stream.concat(leaderStore(operator), receivers(operator))
        : operator.steps().stream().flatMap(step -> changedStores(operator, step));
    return counted.mapToInt(view::indexOf).filter(store -> store >= 0).distinct();
  }

  private static Stream<StoreId> leaderStore(Operator operator) {
    return operator.region().leader().map(Peer::store).stream();
  }

  private static Stream<StoreId> receivers(Operator operator) {
    return operator.copiesFrom(0).stream().map(Step.AddLearner::store);
  }

  private static Stream<StoreId> changedStores(Operator operator, Step step) {
    return switch (step) {
      case Step.TransferLeader transfer -> Stream.of(transfer.from(), transfer.to());
      case Step.AddLearner add -> Stream.of(add.store());
      case Step.Remove remove -> Stream.of(remove.peer().store());
      case Step.Merge merge -> merge.right().peers().stream().map(Peer::store);
      default -> step instanceof Step.Split ? leaderStore(operator) : Stream.empty();
    };
  }

  /** Returns why the region must not be changed now; null if it may be. */
  @Nullable
  String busy(RegionInfo region) {
    RegionId id = region.descriptor().id();
    if (taken.contains(id)) {
      return "another operator was just planned for this region";
    }
    if (view.busy().running().isEmpty() && view.busy().resting().isEmpty()) {
      return null;
    }
    Operator running = view.busy().running().get(id);
    return running != null
        ? "an operator is in progress: " + running
        : view.busy().resting().get(id);
  }

  /** Returns whether a merge is moving the replicas of an adjacent region. */
  boolean isBesideMerge(RegionInfo region) {
    if (mergeBorders == null) {
      mergeBorders = view.busy().running().values().stream()
          .filter(running ->
              running.kind() == Operator.Kind.MERGE && running.rights().isEmpty())
          .map(running -> running.region().descriptor().range())
          .flatMap(range -> Stream.of(range.start(), range.end()))
          .filter(border -> border.length() > 0)
          .collect(Collectors.toSet());
    }
    KeyRange range = region.descriptor().range();
    return !mergeBorders.isEmpty()
        && (mergeBorders.contains(range.start()) || mergeBorders.contains(range.end()));
  }

  /** Returns whether balancing may give the store another leader. */
  boolean takesLeaders(int store) {
    return StoreFilterReason.ofBalancedLeader(stores[store], view) == null;
  }

  /** Returns the store of the region's leader if the store is up; otherwise -1. */
  int leader(RegionInfo region) {
    Peer leader = region.leader().orElse(null);
    int store = leader == null ? -1 : view.indexOf(leader.store());
    return store >= 0 && stores[store].isUp() ? store : -1;
  }

  /** Returns the indexes of the stores of the region's replicas; -1 for an unknown store. */
  int[] storesOf(RegionInfo region, @Nullable Peer without) {
    List<Peer> peers = region.descriptor().peers();
    int[] found = new int[without == null ? peers.size() : peers.size() - 1];
    int at = 0;
    for (int i = 0; i < peers.size(); i++) {
      if (!peers.get(i).equals(without)) {
        found[at++] = view.indexOf(peers.get(i).store());
      }
    }
    return found;
  }

  /** Returns whether the region is complete and healthy, so that it may be moved for balance. */
  boolean isWhole(RegionInfo region, ScheduleConfig scheduleConfig) {
    List<Peer> peers = region.descriptor().peers();
    for (int i = 0; i < peers.size(); i++) {
      if (peers.get(i).role() != PeerRole.VOTER) {
        return false;
      }
    }
    // With fewer stores than configured replicas, regions with a replica on every store may still
    // move.
    return region.health().isWhole()
        && (peers.size() == scheduleConfig.count(Setting.MAX_REPLICAS)
            || peers.size() == servingStores(scheduleConfig));
  }

  private int servingStores(ScheduleConfig scheduleConfig) {
    int serving = 0;
    for (StoreView store : stores) {
      serving += store.isMeantToServe() ? 1 : 0;
    }
    return Math.min(serving, scheduleConfig.count(Setting.MAX_REPLICAS));
  }

  /**
   * Adds the effect of the steps that are not complete yet.
   *
   * @param admitted whether the store limits were already charged
   */
  void influence(Operator operator, RegionInfo now, boolean admitted) {
    long size = ClusterView.size(now);
    double cost = admitted ? 0 : cost(now);
    if (!admitted) {
      takeSlots(operator);
    }
    boolean transfers = false;
    for (Step step : operator.steps()) {
      if (step instanceof Step.AddLearner add) {
        if (now.descriptor().peerOn(add.store()).isEmpty()) {
          change(
              add.store(),
              cost,
              0,
              tally -> tally.moreReplicas(1, size, now.load().mean().written()).oneMoreSnapshot());
          now.leader()
              .ifPresent(leader -> change(leader.store(), 0, 0, StoreView.Tally::oneMoreSnapshot));
        } else if (!step.isDone(now)) {
          change(add.store(), 0, 0, StoreView.Tally::oneMoreSnapshot);
        }
      } else if (step instanceof Step.Remove remove && !step.isDone(now)) {
        change(
            remove.peer().store(),
            0,
            cost,
            tally -> tally.moreReplicas(-1, -size, -now.load().mean().written()));
      } else if (step instanceof Step.TransferLeader transfer && (transfers || !step.isDone(now))) {
        // A second transfer only seems done while the first one is not.
        transfers = true;
        change(
            transfer.from(),
            0,
            0,
            tally -> tally.moreLeaders(-1, -now.load().mean().bytes()));
        change(
            transfer.to(), 0, 0, tally -> tally.moreLeaders(1, now.load().mean().bytes()));
      }
    }
  }

  private void takeSlots(Operator operator) {
    int slots = operator.copiesFrom(0).isEmpty() ? 0 : CopySlots.neededBy(operator.region());
    leaderStore(operator).forEach(store -> takeSlots(store, operator.kind(), slots, 0));
    receivers(operator).forEach(store -> takeSlots(store, operator.kind(), 0, slots));
  }

  private void takeSlots(StoreId id, Operator.Kind kind, int sent, int received) {
    int index = view.indexOf(id);
    if (index >= 0) {
      StoreView store = stores[index];
      stores[index] = store.with(
          store.quota().with(store.quota().slots().less(kind, sent, received)), store.tally());
    }
  }

  private void change(
      StoreId id,
      double added,
      double removed,
      java.util.function.UnaryOperator<StoreView.Tally> tally) {
    int index = view.indexOf(id);
    if (index >= 0) {
      StoreView store = stores[index];
      stores[index] = store.with(store.quota().less(added, removed), tally.apply(store.tally()));
    }
  }
}
