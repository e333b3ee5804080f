package io.quorate.placement.schedule;

import io.quorate.model.Peer;
import io.quorate.model.Protocol;
import io.quorate.model.StoreId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.placement.registry.RegionInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Merges neighbouring regions within the {@link MergeLimits}. It excludes regions that were split
 * recently, or have missing or unhealthy replicas. The replicas of the smaller region first move to
 * the stores of the other one. Then the right region is merged into the left one (as in TiKV's PD,
 * schedule/checker/merge_checker.go).
 */
public final class MergeChecker implements Scheduler {
  public static final String NAME = "merge-checker";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<Operator> plan(ClusterView view, ScheduleConfig scheduleConfig) {
    int limit = scheduleConfig.count(Setting.MERGE_SCHEDULE_LIMIT);
    if (!scheduleConfig.flag(Setting.ENABLE_MERGE)) {
      return List.of();
    }
    SchedulingPlan schedulingPlan = new SchedulingPlan(view);
    MergeLimits limits = MergeLimits.of(view, scheduleConfig);
    // Check only the right neighbour of each region: this covers every pair once.
    for (int i = 0; i + 1 < view.regionCount(); i++) {
      RegionInfo left = view.region(i);
      RegionInfo right = view.region(i + 1);
      if (limits.allowsSize(left, right)
          && isBelowLimit(schedulingPlan, left, limit)
          && pair(schedulingPlan, scheduleConfig, limits, left, right)
              instanceof SchedulingDecision.Planned planned
          && schedulingPlan.isBelowLimit(planned.operator(), limit)) {
        schedulingPlan.add(planned.operator());
        // Both regions are planned now: skip the right one as the next left region.
        i++;
      }
    }
    return schedulingPlan.planned();
  }

  @Override
  public SchedulingDecision judge(
      ClusterView view, ScheduleConfig scheduleConfig, RegionInfo region) {
    if (!scheduleConfig.flag(Setting.ENABLE_MERGE)) {
      return SchedulingDecision.nothing("merging is disabled (enable-merge)");
    }
    SchedulingPlan schedulingPlan = new SchedulingPlan(view);
    MergeLimits limits = MergeLimits.of(view, scheduleConfig);
    StringBuilder description = new StringBuilder();
    for (int i = 0; i + 1 < view.regionCount(); i++) {
      RegionInfo left = view.region(i);
      RegionInfo right = view.region(i + 1);
      if (left.descriptor().id().equals(region.descriptor().id())
          || right.descriptor().id().equals(region.descriptor().id())) {
        SchedulingDecision schedulingDecision =
            pair(schedulingPlan, scheduleConfig, limits, left, right);
        if (schedulingDecision.isPlanned()) {
          return schedulingDecision;
        }
        description.append(description.length() == 0 ? "" : "; ").append(schedulingDecision.why());
      }
    }
    return SchedulingDecision.nothing(
        description.length() == 0 ? "it has no adjacent region" : description.toString());
  }

  /** Saves the evaluation of most pairs while their stores are busy with merges. */
  private static boolean isBelowLimit(SchedulingPlan plan, RegionInfo region, int limit) {
    int leader = plan.leader(region);
    return leader >= 0 && plan.isBelowLimit(leader, Operator.Kind.MERGE, limit);
  }

  private static SchedulingDecision pair(
      SchedulingPlan schedulingPlan,
      ScheduleConfig scheduleConfig,
      MergeLimits limits,
      RegionInfo left,
      RegionInfo right) {
    if (!NamespaceKeys.mayMerge(left.descriptor().range(), right.descriptor().range())) {
      return SchedulingDecision.nothing("its neighbour belongs to another namespace");
    }
    for (RegionInfo region : List.of(left, right)) {
      Optional<String> ineligible = ineligible(schedulingPlan, scheduleConfig, limits, region)
          .or(() -> HotRegions.isHot(region, scheduleConfig) && !limits.allowsLoad(left, right)
              ? Optional.of("is hot")
              : Optional.empty());
      if (ineligible.isPresent()) {
        return SchedulingDecision.nothing(
            () -> "region " + region.descriptor().id() + " " + ineligible.get());
      }
    }
    if (!left.descriptor().range().end().equals(right.descriptor().range().start())) {
      return SchedulingDecision.nothing("the range between it and its neighbour is unknown");
    }
    if (!limits.allowsSize(left, right)) {
      return SchedulingDecision.nothing(
          "together they would exceed max-merge-region-size or max-merge-region-keys");
    }
    if (left.leases() + right.leases() > Protocol.MAX_LEASES_PER_REGION / 2) {
      return SchedulingDecision.nothing("together they would own too many leases");
    }
    String reason = "regions " + left.descriptor().id() + " and "
        + right.descriptor().id() + " are small and adjacent";
    if (stores(left).equals(stores(right))) {
      return new SchedulingDecision.Planned(new Operator(
          NAME, Operator.Kind.MERGE, left, List.of(new Step.Merge(right.descriptor())), reason));
    }
    if (!limits.allowsMove(left, right)) {
      return SchedulingDecision.nothing(
          "they are on different stores, and together almost at max-merge-region-size or"
              + " max-merge-region-keys");
    }
    boolean rightMoves = right.approximateBytes() <= left.approximateBytes();
    RegionInfo mover = rightMoves ? right : left;
    RegionInfo stays = rightMoves ? left : right;
    Isolation isolation = schedulingPlan.isolation(scheduleConfig);
    if (isolation.spread(schedulingPlan.storesOf(stays, null))
        < isolation.spread(schedulingPlan.storesOf(mover, null))) {
      return SchedulingDecision.nothing(StoreFilterReason.ISOLATION.words());
    }
    List<Step> steps = align(schedulingPlan, scheduleConfig, mover, stays);
    return steps.isEmpty()
        ? SchedulingDecision.nothing(
            "a store of region " + stays.descriptor().id() + " accepts no replicas at the moment")
        : new SchedulingDecision.Planned(
            new Operator(NAME, Operator.Kind.MERGE, mover, steps, reason));
  }

  private static Optional<String> ineligible(
      SchedulingPlan schedulingPlan,
      ScheduleConfig scheduleConfig,
      MergeLimits limits,
      RegionInfo region) {
    String busy = schedulingPlan.busy(region);
    if (busy != null) {
      return Optional.of("is busy: " + busy);
    }
    if (region.uncounted()) {
      return Optional.of("is not counted yet");
    }
    if (!limits.allowsSize(region)) {
      return Optional.of(
          "is larger than max-merge-region-size or has more than max-merge-region-keys");
    }
    if (schedulingPlan.leader(region) < 0 || !schedulingPlan.isWhole(region, scheduleConfig)) {
      return Optional.of("has missing or failed replicas, which are repaired first");
    }
    long age = schedulingPlan.view().nowNanos() - region.health().rangeSince();
    if (age < scheduleConfig.nanos(Setting.SPLIT_MERGE_INTERVAL)) {
      return Optional.of("was split or first reported only " + age / 1_000_000_000
          + " s ago (split-merge-interval)");
    }
    return Optional.empty();
  }

  static Set<StoreId> stores(RegionInfo region) {
    return region.descriptor().peers().stream().map(Peer::store).collect(Collectors.toSet());
  }

  /**
   * Returns the steps that move the replicas, one after the other, to the stores of the other
   * region. Empty if one of these stores accepts no replica.
   */
  static List<Step> align(
      SchedulingPlan schedulingPlan,
      ScheduleConfig scheduleConfig,
      RegionInfo mover,
      RegionInfo stays) {
    Set<StoreId> wanted = stores(stays);
    List<Peer> leaving = new ArrayList<>(mover.descriptor().peers());
    leaving.removeIf(peer -> wanted.contains(peer.store()));
    // Remove the leader last, so that the leadership is transferred only once.
    leaving.sort((one, other) ->
        Boolean.compare(OperatorBuilder.leads(mover, one), OperatorBuilder.leads(mover, other)));
    List<Integer> targets = new ArrayList<>();
    for (Peer peer : stays.descriptor().peers()) {
      if (mover.descriptor().peerOn(peer.store()).isPresent()) {
        continue;
      }
      int store = schedulingPlan.view().indexOf(peer.store());
      @Nullable
      StoreFilterReason storeFilterReason = store < 0
          ? StoreFilterReason.SILENT
          : StoreFilterReason.ofTarget(schedulingPlan.store(store), scheduleConfig);
      if (storeFilterReason != null || targets.size() >= leaving.size()) {
        return List.of();
      }
      targets.add(store);
    }
    leaving = leaving.subList(0, targets.size());
    Map<Peer, StoreId> successors = match(schedulingPlan, scheduleConfig, leaving, targets);
    List<Step> steps = new ArrayList<>();
    for (Peer old : leaving) {
      StoreId target = Objects.requireNonNull(successors.get(old));
      steps.addAll(OperatorBuilder.add(target));
      if (OperatorBuilder.leads(mover, old)
          && !OperatorBuilder.mayShareFailures(schedulingPlan, target)) {
        if (schedulingPlan.view().store(target).filter(StoreView::pausesLeaders).isPresent()) {
          return List.of();
        }
        // An old follower may have been removed by then. A joint change selects the next leader.
        steps.add(new Step.TransferLeader(old.store(), target));
      }
      steps.add(new Step.Remove(old));
    }
    return List.copyOf(steps);
  }

  /**
   * Gives each leaving replica a target, the nearest pairs first. So the region keeps its zones
   * between the moves.
   */
  private static Map<Peer, StoreId> match(
      SchedulingPlan plan, ScheduleConfig config, List<Peer> leaving, List<Integer> targets) {
    record Move(Peer old, StoreId target, double distance) {}
    Isolation isolation = plan.isolation(config);
    List<Move> moves = new ArrayList<>();
    for (Peer old : leaving) {
      int[] from = {plan.view().indexOf(old.store())};
      targets.forEach(
          to -> moves.add(new Move(old, plan.store(to).id(), isolation.score(to, from))));
    }
    moves.sort(Comparator.comparingDouble(Move::distance));
    Map<Peer, StoreId> matched = new HashMap<>();
    for (Move move : moves) {
      if (!matched.containsValue(move.target())) {
        matched.putIfAbsent(move.old(), move.target());
      }
    }
    return matched;
  }
}
