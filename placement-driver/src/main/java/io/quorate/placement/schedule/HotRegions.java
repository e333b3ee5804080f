package io.quorate.placement.schedule;

import io.quorate.placement.registry.RegionInfo;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Balances the load of clients, by the cheapest means that helps: it transfers leaders, moves
 * replicas, and splits regions that are a bottleneck and too hot to move whole.
 * {@link HotRegionRules} decides for each region (as in TiKV's PD, schedulers/hot_region.go).
 */
public final class HotRegions implements Scheduler {
  public static final String NAME = "balance-hot-region-scheduler";

  /** Number of heartbeats that a region needs to count as hot. */
  static final int SAMPLES_MIN = 3;

  /**
   * Maximum number of hot regions of a store that are checked, the hottest first (as in TiKV's PD,
   * TopN).
   */
  private static final int TOP = 60;

  /** Regions with less than this share of min-hot-byte-rate count as without load. */
  private static final double WARM = 0.125;

  /** Share of the load of a store's leaders that is too small to cause a transfer. */
  private static final double MINOR = 0.1;

  @Override
  public String name() {
    return NAME;
  }

  static boolean isHot(RegionInfo region, ScheduleConfig config) {
    return region.load().samples() >= SAMPLES_MIN
        && region.load().bytes() >= config.bytes(Setting.MIN_HOT_BYTE_RATE);
  }

  static boolean isWarm(double load, ScheduleConfig config) {
    return load >= WARM * config.bytes(Setting.MIN_HOT_BYTE_RATE);
  }

  /**
   * Returns whether moving a leader's load from one store to another leaves the second one clearly
   * above what the first one had. The scheduler that balances the number of leaders avoids this:
   * this scheduler would move a hot leader the other way, and it would answer that again.
   */
  static boolean worsensLoad(double load, double source, double target, ScheduleConfig config) {
    return isWarm(load, config) && target + load > (1 + MINOR) * source;
  }

  /**
   * Returns whether a region is hot and has a notable share of the load of its store's leaders.
   * Only this scheduler transfers such a leader.
   */
  static boolean isHotLeader(RegionInfo region, StoreView store, ScheduleConfig config) {
    return isHot(region, config)
        && region.load().mean().bytes() > MINOR * store.tally().leaderLoad();
  }

  @Override
  public List<Operator> plan(ClusterView view, ScheduleConfig config) {
    SchedulingPlan plan = new SchedulingPlan(view);
    HotRegionRules rules = new HotRegionRules(plan, config);
    for (int store : busiestFirst(plan, StoreView.Tally::leaderLoad)) {
      if (rules.mayShedLeaders(store)) {
        planEach(
            plan,
            config,
            store,
            hottest(view, view.led(store), region -> region.load().mean().bytes()),
            rules::leader);
      }
    }
    List<Integer> byWrites = busiestFirst(plan, StoreView.Tally::writeLoad);
    for (int store : byWrites) {
      double movable = rules.movableWrites(store);
      if (movable > 0) {
        ToDoubleFunction<RegionInfo> writes = region ->
            region.load().mean().written() < movable ? region.load().mean().written() : 0;
        planEach(
            plan,
            config,
            store,
            hottest(view, view.held(store), writes),
            region -> rules.replica(region, store));
      }
    }
    for (int store = 0; store < view.storeCount(); store++) {
      int from = store;
      if (view.store(store).isUp()) {
        int[] regions =
            view.store(store).saturation().isSaturated() ? view.held(store) : view.led(store);
        planEach(
            plan,
            config,
            store,
            hottest(
                view,
                regions,
                region -> rules.isBottleneck(region, from) ? rules.share(region, from) : 0),
            region -> rules.split(region, from));
      }
    }
    return plan.planned();
  }

  private static void planEach(
      SchedulingPlan plan,
      ScheduleConfig config,
      int store,
      List<RegionInfo> regions,
      Function<RegionInfo, SchedulingDecision> rule) {
    int limit = config.count(Setting.HOT_REGION_SCHEDULE_LIMIT);
    for (RegionInfo region : regions) {
      if (plan.isBelowLimit(store, Operator.Kind.HOT, limit)
          && rule.apply(region) instanceof SchedulingDecision.Planned planned
          && plan.isBelowLimit(planned.operator(), limit)) {
        plan.add(planned.operator());
      }
    }
  }

  @Override
  public SchedulingDecision judge(ClusterView view, ScheduleConfig config, RegionInfo region) {
    SchedulingPlan plan = new SchedulingPlan(view);
    HotRegionRules rules = new HotRegionRules(plan, config);
    SchedulingDecision decision = rules.leader(region);
    int[] stores = Arrays.stream(plan.storesOf(region, null))
        .filter(store -> store >= 0 && plan.store(store).isUp())
        .toArray();
    for (int store : stores) {
      SchedulingDecision move = rules.replica(region, store);
      decision = !decision.isPlanned() && move.isPlanned() ? move : decision;
    }
    for (int store : stores) {
      if (!decision.isPlanned() && rules.isBottleneck(region, store)) {
        decision = rules.split(region, store);
      }
    }
    return decision;
  }

  /** Returns the live stores that have such load. */
  private static List<Integer> busiestFirst(
      SchedulingPlan plan, ToDoubleFunction<StoreView.Tally> of) {
    ToDoubleFunction<Integer> load = store -> of.applyAsDouble(plan.store(store).tally());
    return IntStream.range(0, plan.storeCount())
        .filter(store -> plan.store(store).isUp() && load.applyAsDouble(store) > 0)
        .boxed()
        .sorted(Comparator.comparingDouble(load).reversed())
        .toList();
  }

  private static List<RegionInfo> hottest(
      ClusterView view, int[] regions, ToDoubleFunction<RegionInfo> load) {
    return Arrays.stream(regions)
        .mapToObj(view::region)
        .filter(region -> load.applyAsDouble(region) > 0)
        .sorted(Comparator.comparingDouble(load).reversed())
        .limit(TOP)
        .toList();
  }
}
