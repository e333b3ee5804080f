package io.quorate.placement.schedule;

import io.quorate.placement.registry.RegionInfo;
import java.util.List;

/**
 * Plans operators by one placement rule. Deterministic and stateless: the same view and settings
 * give the same operators.
 */
public interface Scheduler {
  /**
   * Returns the name, which operators also show. It is the name in TiKV's PD if the scheduler
   * exists there.
   */
  String name();

  /**
   * Returns new operators: at most one per region, and none for a region with a running operator.
   */
  List<Operator> plan(ClusterView view, ScheduleConfig scheduleConfig);

  /** Returns the decision for one region, from the same code as {@link #plan}. */
  SchedulingDecision judge(ClusterView view, ScheduleConfig scheduleConfig, RegionInfo region);

  /**
   * Returns the view for the less urgent schedulers. They leave the regions alone that this one
   * places by its own goal.
   */
  default ClusterView claim(ClusterView view) {
    return view;
  }
}
