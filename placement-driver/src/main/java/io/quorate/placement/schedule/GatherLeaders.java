package io.quorate.placement.schedule;

import io.quorate.model.KeyRange;
import io.quorate.placement.registry.RegionInfo;
import java.util.List;

/** Moves the leader of each region to its preferred zone, if a replica there can lead. */
public final class GatherLeaders implements Scheduler {
  public static final String NAME = "preferred-zone-scheduler";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<Operator> plan(ClusterView view, ScheduleConfig scheduleConfig) {
    SchedulingPlan plan = new SchedulingPlan(view);
    int limit = scheduleConfig.count(Setting.LEADER_SCHEDULE_LIMIT);
    for (int store = 0; store < view.storeCount() && !view.zones().isEmpty(); store++) {
      int[] led = view.led(store);
      for (int i = 0;
          i < led.length && plan.isBelowLimit(store, Operator.Kind.LEADER, limit);
          i++) {
        if (evaluate(plan, view.region(led[i])) instanceof SchedulingDecision.Planned planned
            && plan.isBelowLimit(planned.operator(), limit)) {
          plan.add(planned.operator());
        }
      }
    }
    return plan.planned();
  }

  @Override
  public SchedulingDecision judge(
      ClusterView view, ScheduleConfig scheduleConfig, RegionInfo region) {
    return evaluate(new SchedulingPlan(view), region);
  }

  private static SchedulingDecision evaluate(SchedulingPlan plan, RegionInfo region) {
    PreferredZones zones = plan.view().zones();
    KeyRange range = region.descriptor().range();
    String zone = zones.of(range).orElse(null);
    if (zone == null) {
      return SchedulingDecision.nothing("it has no preferred zone");
    }
    String busy = plan.busy(region);
    int leader = plan.leader(region);
    if (busy != null || leader < 0) {
      return SchedulingDecision.nothing(
          busy != null ? busy : "no heartbeat was received from a leader on a live store");
    }
    if (zones.contains(range, plan.store(leader).store())) {
      return SchedulingDecision.nothing("its leader is in the preferred zone");
    }
    int successor = OperatorBuilder.follower(
        plan,
        region,
        store -> zones.contains(range, plan.store(store).store()) && plan.takesLeaders(store));
    if (successor < 0) {
      return SchedulingDecision.nothing(
          () -> "it has no replica that can become leader on a store with the label zone=" + zone);
    }
    return new SchedulingDecision.Planned(new Operator(
        NAME,
        Operator.Kind.LEADER,
        region,
        List.of(new Step.TransferLeader(
            plan.store(leader).id(), plan.store(successor).id())),
        "its preferred zone is " + zone));
  }
}
