package io.quorate.placement.schedule;

import io.quorate.model.Peer;
import io.quorate.placement.registry.RegionInfo;
import java.util.List;

/**
 * Balances the number of leaders: from the store with the most leaders to the one with the fewest.
 * It ignores a difference of up to two, so that a restart of a store does not cause unnecessary
 * transfers (as in TiKV's PD, schedulers/balance_leader.go).
 */
public final class BalanceLeaders implements Scheduler {
  public static final String NAME = "balance-leader-scheduler";

  /** Maximum number of regions of a store that are checked for one transfer. */
  private static final int TRIES = 256;

  private static final double TOLERANT_SHARE = 0.005;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<Operator> plan(ClusterView view, ScheduleConfig scheduleConfig) {
    SchedulingPlan schedulingPlan = new SchedulingPlan(view);
    double tolerance = tolerance(schedulingPlan);
    boolean[] done = new boolean[view.storeCount()];
    while (true) {
      for (int store = 0; store < done.length; store++) {
        done[store] |= isAtLimit(schedulingPlan, scheduleConfig, store);
      }
      int most = extreme(schedulingPlan, done, /* most= */ true);
      int fewest = extreme(schedulingPlan, done, /* most= */ false);
      if (most < 0
          || fewest < 0
          || schedulingPlan.store(most).tally().leaders()
                  - schedulingPlan.store(fewest).tally().leaders()
              <= tolerance) {
        break;
      }
      if (!planFrom(schedulingPlan, scheduleConfig, tolerance, view.led(most))
          && !planFrom(schedulingPlan, scheduleConfig, tolerance, view.held(fewest))) {
        done[most] = true;
        done[fewest] = true;
      }
    }
    return schedulingPlan.planned();
  }

  private static boolean isAtLimit(
      SchedulingPlan schedulingPlan, ScheduleConfig scheduleConfig, int store) {
    return !schedulingPlan.isBelowLimit(
        store, Operator.Kind.LEADER, scheduleConfig.count(Setting.LEADER_SCHEDULE_LIMIT));
  }

  private static boolean planFrom(
      SchedulingPlan schedulingPlan,
      ScheduleConfig scheduleConfig,
      double tolerance,
      int[] regions) {
    int from =
        regions.length == 0 ? 0 : (int) (schedulingPlan.view().round() * 17 % regions.length);
    RegionInfo best = null;
    int bestGain = 0;
    for (int i = 0; i < Math.min(TRIES, regions.length); i++) {
      RegionInfo region = schedulingPlan.view().region(regions[(from + i) % regions.length]);
      int gain = gain(schedulingPlan, scheduleConfig, region);
      if (gain > tolerance && gain > bestGain) {
        best = region;
        bestGain = gain;
      }
    }
    if (best == null
        || !(transfer(schedulingPlan, scheduleConfig, tolerance, best)
            instanceof SchedulingDecision.Planned planned)) {
      return false;
    }
    schedulingPlan.add(planned.operator());
    return true;
  }

  /**
   * Returns how many more leaders the leader's store has than the best follower's store; 0 if the
   * region must not be changed.
   */
  private static int gain(
      SchedulingPlan schedulingPlan, ScheduleConfig scheduleConfig, RegionInfo region) {
    int leader = schedulingPlan.leader(region);
    if (leader < 0
        || isAtLimit(schedulingPlan, scheduleConfig, leader)
        || schedulingPlan.busy(region) != null
        || HotRegions.isHotLeader(region, schedulingPlan.store(leader), scheduleConfig)) {
      return 0;
    }
    int follower = follower(schedulingPlan, scheduleConfig, region, leader);
    return follower < 0
        ? 0
        : schedulingPlan.store(leader).tally().leaders()
            - schedulingPlan.store(follower).tally().leaders();
  }

  @Override
  public SchedulingDecision judge(
      ClusterView view, ScheduleConfig scheduleConfig, RegionInfo region) {
    SchedulingPlan schedulingPlan = new SchedulingPlan(view);
    String busy = schedulingPlan.busy(region);
    if (busy != null) {
      return SchedulingDecision.nothing(busy);
    }
    int leader = schedulingPlan.leader(region);
    return leader >= 0
            && HotRegions.isHotLeader(region, schedulingPlan.store(leader), scheduleConfig)
        ? SchedulingDecision.nothing("it is hot: only the hot region scheduler moves its leader")
        : transfer(schedulingPlan, scheduleConfig, tolerance(schedulingPlan), region);
  }

  private static SchedulingDecision transfer(
      SchedulingPlan schedulingPlan,
      ScheduleConfig scheduleConfig,
      double tolerance,
      RegionInfo region) {
    int leader = schedulingPlan.leader(region);
    Peer from = region.leader().orElse(null);
    if (leader < 0 || from == null) {
      return SchedulingDecision.nothing("no heartbeat was received from a leader on a live store");
    }
    int follower = follower(schedulingPlan, scheduleConfig, region, leader);
    if (follower < 0) {
      return SchedulingDecision.nothing("none of its other replicas can become leader");
    }
    int here = schedulingPlan.store(leader).tally().leaders();
    int there = schedulingPlan.store(follower).tally().leaders();
    if (here - there <= tolerance) {
      return SchedulingDecision.nothing(
          () -> "store " + from.store() + " leads " + here + " regions, store "
              + schedulingPlan.store(follower).id() + " leads " + there
              + ": the difference must exceed " + (int) tolerance);
    }
    return new SchedulingDecision.Planned(new Operator(
        NAME,
        Operator.Kind.LEADER,
        region,
        List.of(
            new Step.TransferLeader(from.store(), schedulingPlan.store(follower).id())),
        "store " + from.store() + " leads " + here + " regions, store "
            + schedulingPlan.store(follower).id() + " leads " + there));
  }

  private static int follower(
      SchedulingPlan schedulingPlan, ScheduleConfig scheduleConfig, RegionInfo region, int leader) {
    return OperatorBuilder.follower(
        schedulingPlan,
        region,
        store -> schedulingPlan.takesLeaders(store)
            && !isAtLimit(schedulingPlan, scheduleConfig, store)
            && schedulingPlan.view().keepsZone(region, leader, store)
            && !HotRegions.worsensLoad(
                region.load().mean().bytes(),
                schedulingPlan.store(leader).tally().leaderLoad(),
                schedulingPlan.store(store).tally().leaderLoad(),
                scheduleConfig));
  }

  private static double tolerance(SchedulingPlan schedulingPlan) {
    int most = 0;
    for (int i = 0; i < schedulingPlan.storeCount(); i++) {
      most = Math.max(most, schedulingPlan.view().store(i).tally().leaders());
    }
    return 1 + Math.max(1, TOLERANT_SHARE * most);
  }

  private static int extreme(SchedulingPlan schedulingPlan, boolean[] done, boolean most) {
    int found = -1;
    for (int i = 0; i < schedulingPlan.storeCount(); i++) {
      boolean counts = most ? schedulingPlan.store(i).isUp() : schedulingPlan.takesLeaders(i);
      if (!counts || done[i]) {
        continue;
      }
      int leaders = schedulingPlan.store(i).tally().leaders();
      int before = found < 0 ? 0 : schedulingPlan.store(found).tally().leaders();
      if (found < 0 || (most ? leaders > before : leaders < before)) {
        found = i;
      }
    }
    return found;
  }
}
