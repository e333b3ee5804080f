package io.quorate.placement.schedule;

import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.placement.registry.RegionInfo;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Merges the emptied regions of dropped namespaces into their left neighbours. The keys that such a
 * neighbour gains belong to no namespace, so no request names them. Only the empty region moves.
 * Pure.
 */
public final class DroppedRegionChecker {
  private static final String NAME = "dropped-region-checker";
  /** The schedulers that keep regions available. */
  private static final Set<String> REPAIRS = Set.of(ReplicaChecker.NAME, EvictLeaders.NAME);

  private DroppedRegionChecker() {}

  /**
   * Returns the next operators for these regions of dropped namespaces, in which nothing is left.
   */
  public static List<Operator> plan(
      ClusterView view, ScheduleConfig config, Set<RegionId> emptied) {
    if (emptied.isEmpty()) {
      return List.of();
    }
    int limit = config.count(Setting.MERGE_SCHEDULE_LIMIT);
    SchedulingPlan plan = new SchedulingPlan(view);
    for (int i = 1; i < view.regionCount(); i++) {
      RegionInfo left = view.region(i - 1);
      RegionInfo right = view.region(i);
      if (emptied.contains(right.descriptor().id())
          && left.descriptor().range().end().equals(right.descriptor().range().start())
          && mayTake(left.descriptor().range(), right.descriptor().range())
          && isReady(plan, config, left)
          && isReady(plan, config, right)) {
        merge(plan, config, left, right)
            .filter(merge -> plan.isBelowLimit(merge, limit))
            .ifPresent(plan::add);
        // The right region is no left one in this round.
        i++;
      }
    }
    return plan.planned();
  }

  /**
   * Removes the operators that would balance or scatter a region of a dropped namespace, or the
   * neighbour that is about to take the last one. They would undo the moves that prepare a merge,
   * for ever.
   */
  public static List<Operator> withoutBalancing(
      List<Operator> planned, ClusterView view, NamespaceTable table) {
    if (planned.isEmpty()) {
      return planned;
    }
    Set<RegionId> waiting = new HashSet<>();
    for (int i = 1; i < view.regionCount(); i++) {
      RegionDescriptor left = view.region(i - 1).descriptor();
      RegionDescriptor right = view.region(i).descriptor();
      if (table.isDropped(NamespaceKeys.of(right.range()))) {
        waiting.add(right.id());
        if (mayTake(left.range(), right.range())) {
          waiting.add(left.id());
        }
      }
    }
    return planned.stream()
        .filter(one -> REPAIRS.contains(one.by())
            || !waiting.contains(one.region().descriptor().id()))
        .toList();
  }

  /**
   * The regions of a dropped namespace are merged among themselves first. So only the last one
   * crosses the border, and no other region still has work for the keys that it loses.
   */
  private static boolean mayTake(KeyRange left, KeyRange right) {
    return NamespaceKeys.mayMerge(left, right) || NamespaceKeys.isBoundary(right.end());
  }

  private static boolean isReady(SchedulingPlan plan, ScheduleConfig config, RegionInfo region) {
    return plan.busy(region) == null && plan.leader(region) >= 0 && plan.isWhole(region, config);
  }

  private static Optional<Operator> merge(
      SchedulingPlan plan, ScheduleConfig config, RegionInfo left, RegionInfo right) {
    String reason = "region " + right.descriptor().id() + " is left from a dropped namespace";
    if (MergeChecker.stores(left).equals(MergeChecker.stores(right))) {
      return Optional.of(new Operator(
          NAME, Operator.Kind.MERGE, left, List.of(new Step.Merge(right.descriptor())), reason));
    }
    List<Step> steps = MergeChecker.align(plan, config, right, left);
    return steps.isEmpty()
        ? Optional.empty()
        : Optional.of(new Operator(NAME, Operator.Kind.MERGE, right, steps, reason));
  }
}
