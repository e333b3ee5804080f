package io.quorate.placement.schedule;

import io.quorate.placement.registry.RegionInfo;
import java.util.List;

/** Moves all leaders away from stores that are in maintenance or about to stop. */
public final class EvictLeaders implements Scheduler {
  public static final String NAME = "evict-leader-scheduler";

  /**
   * Maximum number of concurrent transfers of one store. It is higher than for balancing, because
   * the process waits for them before it stops.
   */
  private static final int IN_PROGRESS_MAX = 64;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<Operator> plan(ClusterView view, ScheduleConfig scheduleConfig) {
    SchedulingPlan schedulingPlan = new SchedulingPlan(view);
    for (int store = 0; store < view.storeCount(); store++) {
      if (!view.store(store).shedsLeaders()) {
        continue;
      }
      for (int index : view.led(store)) {
        if (!schedulingPlan.isBelowLimit(store, Operator.Kind.LEADER, IN_PROGRESS_MAX)) {
          break;
        }
        if (evaluate(schedulingPlan, view.region(index))
            instanceof SchedulingDecision.Planned planned) {
          schedulingPlan.add(planned.operator());
        }
      }
    }
    return schedulingPlan.planned();
  }

  @Override
  public SchedulingDecision judge(
      ClusterView view, ScheduleConfig scheduleConfig, RegionInfo region) {
    return evaluate(new SchedulingPlan(view), region);
  }

  private static SchedulingDecision evaluate(SchedulingPlan schedulingPlan, RegionInfo region) {
    String busy = schedulingPlan.busy(region);
    if (busy != null) {
      return SchedulingDecision.nothing(busy);
    }
    int leader = schedulingPlan.leader(region);
    if (leader < 0 || !schedulingPlan.store(leader).shedsLeaders()) {
      return SchedulingDecision.nothing("its leader's store is not being emptied of leaders");
    }
    int preferred = OperatorBuilder.follower(schedulingPlan, region, schedulingPlan::takesLeaders);
    int successor =
        preferred >= 0 ? preferred : OperatorBuilder.follower(schedulingPlan, region, any -> true);
    if (successor < 0) {
      return SchedulingDecision.nothing(
          "its leader must be transferred, but none of its other replicas can become leader");
    }
    return new SchedulingDecision.Planned(new Operator(
        NAME,
        Operator.Kind.LEADER,
        region,
        List.of(new Step.TransferLeader(
            schedulingPlan.store(leader).id(), schedulingPlan.store(successor).id())),
        "store " + schedulingPlan.store(leader).id() + " must not lead regions"));
  }
}
