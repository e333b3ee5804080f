package io.quorate.placement.schedule;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RangeSet;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.placement.registry.RegionInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Distributes the leaders and replicas of a key range evenly over the stores, regardless of their
 * size. After a bulk split the new regions are empty, all on the same stores, and about to receive
 * writes.
 */
public final class Scatter implements Scheduler {
  public static final String NAME = "scatter-range-scheduler";

  /** Maximum number of operators in one round. The next round continues. */
  private static final int PLANNED_PER_ROUND = 2_048;

  private final List<KeyRange> ranges;

  /**
   * Creates a scheduler for these ranges.
   *
   * @param ranges each one is distributed separately
   */
  public Scatter(List<KeyRange> ranges) {
    this.ranges = List.copyOf(ranges);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<Operator> plan(ClusterView view, ScheduleConfig scheduleConfig) {
    SchedulingPlan schedulingPlan = new SchedulingPlan(view);
    int limit = scheduleConfig.count(Setting.REGION_SCHEDULE_LIMIT);
    for (KeyRange range : ranges) {
      Group group = new Group(schedulingPlan, scheduleConfig, range);
      for (RegionInfo region : group.regions) {
        if (schedulingPlan.planned().size() >= PLANNED_PER_ROUND) {
          return schedulingPlan.planned();
        }
        if (group.evaluate(region) instanceof SchedulingDecision.Planned planned
            && schedulingPlan.isBelowLimit(planned.operator(), limit)) {
          group.add(planned.operator());
        }
      }
    }
    return schedulingPlan.planned();
  }

  @Override
  public SchedulingDecision judge(
      ClusterView view, ScheduleConfig scheduleConfig, RegionInfo region) {
    for (KeyRange range : ranges) {
      if (range.overlaps(region.descriptor().range())) {
        return new Group(new SchedulingPlan(view), scheduleConfig, range).evaluate(region);
      }
    }
    return SchedulingDecision.nothing("it is in no range that is being scattered");
  }

  /** Balancing by bytes or by load would undo the even numbers. */
  @Override
  public ClusterView claim(ClusterView view) {
    if (ranges.isEmpty()) {
      return view;
    }
    RangeSet scattered = RangeSet.of(ranges);
    Map<RegionId, String> resting = new HashMap<>(view.busy().resting());
    for (int i = 0; i < view.regionCount(); i++) {
      RegionDescriptor region = view.region(i).descriptor();
      if (scattered.overlaps(region.range())) {
        resting.put(region.id(), "its range is being scattered");
      }
    }
    return view.with(
        view.storesCopy(),
        new ClusterView.Busy(view.busy().running(), resting, view.busy().abandoned()));
  }

  /** The regions of one range, counted per store. */
  private static final class Group {
    private final SchedulingPlan schedulingPlan;
    private final ScheduleConfig scheduleConfig;
    private final Isolation isolation;
    private final List<RegionInfo> regions = new ArrayList<>();
    private final int[] replicas;
    private final int[] leaders;

    Group(SchedulingPlan schedulingPlan, ScheduleConfig scheduleConfig, KeyRange range) {
      this.schedulingPlan = schedulingPlan;
      this.scheduleConfig = scheduleConfig;
      isolation = new Isolation(schedulingPlan.view(), scheduleConfig);
      replicas = new int[schedulingPlan.storeCount()];
      leaders = new int[schedulingPlan.storeCount()];
      for (int i = 0; i < schedulingPlan.view().regionCount(); i++) {
        RegionInfo region = schedulingPlan.view().region(i);
        if (region.descriptor().range().overlaps(range)) {
          regions.add(region);
          count(region);
        }
      }
    }

    private void count(RegionInfo region) {
      for (int store : schedulingPlan.storesOf(region, null)) {
        if (store >= 0) {
          replicas[store]++;
        }
      }
      int leader = schedulingPlan.leader(region);
      if (leader >= 0) {
        leaders[leader]++;
      }
      Operator running =
          schedulingPlan.view().busy().running().get(region.descriptor().id());
      if (running != null) {
        shift(running, region);
      }
    }

    /** Counts the steps that the region does not show yet. */
    private void shift(Operator operator, RegionInfo now) {
      int leader = schedulingPlan.leader(now);
      for (Step step : operator.steps()) {
        if (step instanceof Step.AddLearner add
            && now.descriptor().peerOn(add.store()).isEmpty()) {
          shift(replicas, schedulingPlan.view().indexOf(add.store()), 1);
        } else if (step instanceof Step.Remove remove && !step.isDone(now)) {
          shift(replicas, schedulingPlan.view().indexOf(remove.peer().store()), -1);
        } else if (step instanceof Step.TransferLeader transfer) {
          shift(leaders, leader, -1);
          leader = schedulingPlan.view().indexOf(transfer.to());
          shift(leaders, leader, 1);
        }
      }
    }

    private static void shift(int[] counts, int store, int by) {
      if (store >= 0) {
        counts[store] += by;
      }
    }

    void add(Operator operator) {
      schedulingPlan.add(operator);
      shift(operator, operator.region());
    }

    SchedulingDecision evaluate(RegionInfo region) {
      String busy = schedulingPlan.busy(region);
      if (busy != null) {
        return SchedulingDecision.nothing(busy);
      }
      int leader = schedulingPlan.leader(region);
      if (leader < 0 || !schedulingPlan.isWhole(region, scheduleConfig)) {
        return SchedulingDecision.nothing("its replicas must be repaired first");
      }
      SchedulingDecision move = move(region);
      return move.isPlanned() ? move : transfer(region, leader);
    }

    private SchedulingDecision move(RegionInfo region) {
      for (Peer peer : fullestFirst(region)) {
        int source = schedulingPlan.view().indexOf(peer.store());
        int[] others = schedulingPlan.storesOf(region, peer);
        int best = -1;
        for (int store = 0; source >= 0 && store < schedulingPlan.storeCount(); store++) {
          if (replicas[source] - replicas[store] > 1
              && (best < 0 || replicas[store] < replicas[best])
              && OperatorBuilder.refusal(
                      schedulingPlan, scheduleConfig, isolation, others, region, store)
                  == null
              && isolation.score(store, others) >= isolation.score(source, others)) {
            best = store;
          }
        }
        if (best >= 0) {
          return planned(
              Operator.Kind.REGION,
              region,
              OperatorBuilder.replace(
                  schedulingPlan, region, peer, schedulingPlan.store(best).id()));
        }
      }
      return SchedulingDecision.nothing("its range is spread evenly");
    }

    private List<Peer> fullestFirst(RegionInfo region) {
      return region.descriptor().peers().stream()
          .sorted(Comparator.comparingInt(peer -> {
            int store = schedulingPlan.view().indexOf(peer.store());
            return store < 0 ? 0 : -replicas[store];
          }))
          .toList();
    }

    private SchedulingDecision transfer(RegionInfo region, int leader) {
      int best = -1;
      for (Peer peer : region.descriptor().peers()) {
        int store = OperatorBuilder.healthyFollower(schedulingPlan, region, peer);
        if (store >= 0
            && !schedulingPlan.store(store).pausesLeaders()
            && schedulingPlan.view().keepsZone(region, leader, store)
            && leaders[leader] - leaders[store] > 1
            && (best < 0 || leaders[store] < leaders[best])) {
          best = store;
        }
      }
      return best < 0
          ? SchedulingDecision.nothing("its range is spread evenly")
          : planned(
              Operator.Kind.LEADER,
              region,
              List.of(new Step.TransferLeader(
                  schedulingPlan.store(leader).id(), schedulingPlan.store(best).id())));
    }

    private static SchedulingDecision planned(
        Operator.Kind kind, RegionInfo region, List<Step> steps) {
      return new SchedulingDecision.Planned(
          new Operator(NAME, kind, region, steps, "its range is being scattered"));
    }
  }
}
