package io.quorate.placement.schedule;

import io.quorate.model.Peer;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.placement.registry.RegionLoad;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Balances the load of clients. The leadership of a hot region moves to the follower whose store
 * has the least load. If the writes to replicas overload a store, a replica moves. The source must
 * remain at least as loaded as the target, so that a hot region does not move back and forth (as in
 * TiKV's PD, schedulers/hot_region.go).
 */
public final class HotRegions implements Scheduler {
  public static final String NAME = "balance-hot-region-scheduler";

  /**
   * Number of heartbeats that a region needs to count as hot, and of consecutive hot ones before
   * its leader is transferred.
   */
  private static final int SAMPLES_MIN = 3;

  /**
   * Number of consecutive hot heartbeats before a replica moves. A burst would be over before the
   * move.
   */
  private static final int REPLICA_SAMPLES_MIN = RegionLoad.RECENT;

  /**
   * Maximum number of hot regions of a store that are checked, the hottest first (as in TiKV's PD,
   * TopN).
   */
  private static final int TOP = 60;

  /** Minimum ratio of a store's load to the average. */
  private static final double ABOVE = 1.05;

  /**
   * Minimum difference of two stores, in loads of the region. A smaller one could be noise, and a
   * move writes the whole region.
   */
  private static final double REPLICA_GAIN = 2;

  /**
   * Share of its load by which equally used stores can differ, for example while one of them
   * compacts.
   */
  private static final double NOISE = 0.25;

  /** Regions with less than this share of min-hot-byte-rate count as without load. */
  private static final double WARM = 0.125;

  private static final String NOT_SUSTAINED =
      "it has not been hot for long enough since its last change";

  @Override
  public String name() {
    return NAME;
  }

  static boolean isHot(RegionInfo region, ScheduleConfig scheduleConfig) {
    return region.load().samples() >= SAMPLES_MIN
        && region.load().bytes() >= scheduleConfig.bytes(Setting.MIN_HOT_BYTE_RATE);
  }

  private static boolean isSustained(
      RegionInfo region, ScheduleConfig scheduleConfig, int heartbeats) {
    return region
        .load()
        .isSustained((double) scheduleConfig.bytes(Setting.MIN_HOT_BYTE_RATE), heartbeats);
  }

  /**
   * Returns whether moving a load from one store to another leaves them further apart than they
   * are. The schedulers that balance sizes and numbers avoid this: this scheduler would move a hot
   * region the other way, and they would answer that again.
   */
  static boolean worsensLoad(
      double load, double source, double target, ScheduleConfig scheduleConfig) {
    return load >= WARM * scheduleConfig.bytes(Setting.MIN_HOT_BYTE_RATE) && target + load > source;
  }

  @Override
  public List<Operator> plan(ClusterView view, ScheduleConfig scheduleConfig) {
    int capacity =
        scheduleConfig.count(Setting.HOT_REGION_SCHEDULE_LIMIT) - view.running(Operator.Kind.HOT);
    SchedulingPlan schedulingPlan = new SchedulingPlan(view);
    for (int round = 0; round < capacity; round++) {
      if (!planLeader(schedulingPlan, scheduleConfig)
          && !planReplica(schedulingPlan, scheduleConfig)) {
        break;
      }
    }
    return schedulingPlan.planned();
  }

  /**
   * Tries every store, the busiest first: that one may lead a single hot region, which no transfer
   * helps.
   */
  private static boolean planLeader(SchedulingPlan schedulingPlan, ScheduleConfig scheduleConfig) {
    if (busiest(schedulingPlan, store -> store.tally().leaderLoad()) < 0) {
      return false;
    }
    for (int store : storesByLeaderLoad(schedulingPlan, scheduleConfig)) {
      for (RegionInfo region :
          hottest(schedulingPlan, scheduleConfig, schedulingPlan.view().led(store))) {
        if (leader(schedulingPlan, scheduleConfig, region)
            instanceof SchedulingDecision.Planned planned) {
          schedulingPlan.add(planned.operator());
          return true;
        }
      }
    }
    return false;
  }

  /** Returns the stores whose load is enough for a hot region, the busiest first. */
  private static List<Integer> storesByLeaderLoad(
      SchedulingPlan schedulingPlan, ScheduleConfig scheduleConfig) {
    ToDoubleFunction<Integer> load =
        store -> schedulingPlan.store(store).tally().leaderLoad();
    long hot = scheduleConfig.bytes(Setting.MIN_HOT_BYTE_RATE);
    return IntStream.range(0, schedulingPlan.storeCount())
        .filter(store -> schedulingPlan.store(store).isUp() && load.applyAsDouble(store) >= hot)
        .boxed()
        .sorted(Comparator.comparingDouble(load).reversed())
        .toList();
  }

  private static boolean planReplica(SchedulingPlan schedulingPlan, ScheduleConfig scheduleConfig) {
    int busiest = busiest(schedulingPlan, store -> store.tally().writeLoad());
    if (busiest < 0) {
      return false;
    }
    Isolation isolation = new Isolation(schedulingPlan.view(), scheduleConfig);
    for (RegionInfo region :
        hottest(schedulingPlan, scheduleConfig, schedulingPlan.view().held(busiest))) {
      if (replica(schedulingPlan, scheduleConfig, isolation, busiest, region)
          instanceof SchedulingDecision.Planned planned) {
        schedulingPlan.add(planned.operator());
        return true;
      }
    }
    return false;
  }

  @Override
  public SchedulingDecision judge(
      ClusterView view, ScheduleConfig scheduleConfig, RegionInfo region) {
    SchedulingPlan schedulingPlan = new SchedulingPlan(view);
    SchedulingDecision leader = leader(schedulingPlan, scheduleConfig, region);
    if (leader.isPlanned() || !isHot(region, scheduleConfig)) {
      return leader;
    }
    int busiest = busiest(schedulingPlan, store -> store.tally().writeLoad());
    boolean there = busiest >= 0
        && region.descriptor().peerOn(schedulingPlan.store(busiest).id()).isPresent();
    return there
        ? replica(
            schedulingPlan, scheduleConfig, new Isolation(view, scheduleConfig), busiest, region)
        : leader;
  }

  private static SchedulingDecision leader(
      SchedulingPlan schedulingPlan, ScheduleConfig scheduleConfig, RegionInfo region) {
    String busy = schedulingPlan.busy(region);
    if (busy != null) {
      return SchedulingDecision.nothing(busy);
    }
    if (!isHot(region, scheduleConfig)) {
      return SchedulingDecision.nothing(() -> String.format(
          "it is not hot: %.0f bytes/s over %d heartbeats, the threshold is %d over %d",
          region.load().bytes(),
          region.load().samples(),
          scheduleConfig.bytes(Setting.MIN_HOT_BYTE_RATE),
          SAMPLES_MIN));
    }
    if (!isSustained(region, scheduleConfig, SAMPLES_MIN)) {
      return SchedulingDecision.nothing(NOT_SUSTAINED);
    }
    int from = schedulingPlan.leader(region);
    if (from < 0) {
      return SchedulingDecision.nothing("no heartbeat was received from a leader on a live store");
    }
    double load = region.load().bytes();
    double here = schedulingPlan.store(from).tally().leaderLoad();
    int best = -1;
    for (Peer peer : region.descriptor().peers()) {
      int store = OperatorBuilder.healthyFollower(schedulingPlan, region, peer);
      if (store >= 0
          && schedulingPlan.takesLeaders(store)
          && schedulingPlan.view().keepsZone(region, from, store)
          && (best < 0
              || schedulingPlan.store(store).tally().leaderLoad()
                  < schedulingPlan.store(best).tally().leaderLoad())) {
        best = store;
      }
    }
    if (best < 0
        || here - schedulingPlan.store(best).tally().leaderLoad()
            <= Math.max(load * ABOVE, here * NOISE)) {
      return SchedulingDecision.nothing(
          "it is hot, but a leader transfer would not improve the balance");
    }
    return new SchedulingDecision.Planned(new Operator(
        NAME,
        Operator.Kind.HOT,
        region,
        List.of(new Step.TransferLeader(
            schedulingPlan.store(from).id(), schedulingPlan.store(best).id())),
        String.format(
            "it is hot with %.0f bytes/s, and store %s has more load of hot leaders than store %s",
            load, schedulingPlan.store(from).id(), schedulingPlan.store(best).id())));
  }

  private static SchedulingDecision replica(
      SchedulingPlan schedulingPlan,
      ScheduleConfig scheduleConfig,
      Isolation isolation,
      int from,
      RegionInfo region) {
    String busy = schedulingPlan.busy(region);
    Peer peer = region.descriptor().peerOn(schedulingPlan.store(from).id()).orElse(null);
    if (busy != null
        || peer == null
        || !schedulingPlan.isWhole(region, scheduleConfig)
        || schedulingPlan.leader(region) < 0) {
      return SchedulingDecision.nothing(
          busy == null ? "its replicas must be repaired first" : busy);
    }
    if (!isSustained(region, scheduleConfig, REPLICA_SAMPLES_MIN)) {
      return SchedulingDecision.nothing(NOT_SUSTAINED);
    }
    if (StoreFilterReason.ofSource(schedulingPlan.store(from), scheduleConfig) != null) {
      return SchedulingDecision.nothing(
          "its store reached the limit of removed replicas (store-limit-remove-peer)");
    }
    double load = region.load().writtenBytes();
    double here = schedulingPlan.store(from).tally().writeLoad();
    double mean = mean(schedulingPlan, store -> store.tally().writeLoad());
    int[] others = schedulingPlan.storesOf(region, peer);
    double apart = isolation.score(from, others);
    int best = -1;
    for (int store = 0; store < schedulingPlan.storeCount(); store++) {
      if (isWorthAMove(load, here, schedulingPlan.store(store).tally().writeLoad(), mean)
          && OperatorBuilder.refusal(
                  schedulingPlan, scheduleConfig, isolation, others, region, store)
              == null
          && isolation.score(store, others) >= apart
          && (best < 0
              || schedulingPlan.store(store).tally().writeLoad()
                  < schedulingPlan.store(best).tally().writeLoad())) {
        best = store;
      }
    }
    if (best < 0) {
      return SchedulingDecision.nothing(
          "it is hot, but moving a replica would not improve the balance");
    }
    return new SchedulingDecision.Planned(new Operator(
        NAME,
        Operator.Kind.HOT,
        region,
        OperatorBuilder.replace(
            schedulingPlan, region, peer, schedulingPlan.store(best).id()),
        String.format(
            "it is written with %.0f bytes/s, and store %s has the highest write load of hot regions",
            load, peer.store())));
  }

  /**
   * Returns whether a replica with this load should move between stores with these loads. Among
   * many stores the two extremes of the noise are far apart, so one of the stores must also be far
   * from the mean.
   */
  private static boolean isWorthAMove(double load, double source, double target, double mean) {
    return load > 0
        && source - target >= Math.max(load * REPLICA_GAIN, source * NOISE)
        && (source >= mean * (1 + NOISE) || target <= mean * (1 - 2 * NOISE));
  }

  /**
   * Returns the store with the highest load if it is clearly above the mean; -1 if there is none.
   */
  private static int busiest(SchedulingPlan schedulingPlan, ToDoubleFunction<StoreView> load) {
    int busiest = -1;
    double highest = mean(schedulingPlan, load) * ABOVE;
    for (int i = 0; i < schedulingPlan.storeCount(); i++) {
      StoreView store = schedulingPlan.store(i);
      if (store.isUp() && load.applyAsDouble(store) > highest) {
        busiest = i;
        highest = load.applyAsDouble(store);
      }
    }
    return busiest;
  }

  private static double mean(SchedulingPlan schedulingPlan, ToDoubleFunction<StoreView> load) {
    return IntStream.range(0, schedulingPlan.storeCount())
        .mapToObj(schedulingPlan::store)
        .filter(StoreView::isUp)
        .mapToDouble(load)
        .average()
        .orElse(0);
  }

  private static List<RegionInfo> hottest(
      SchedulingPlan schedulingPlan, ScheduleConfig scheduleConfig, int[] regions) {
    return Arrays.stream(regions)
        .mapToObj(schedulingPlan.view()::region)
        .filter(region -> isHot(region, scheduleConfig))
        .sorted(Comparator.comparingDouble((RegionInfo region) -> -region.load().bytes()))
        .limit(TOP)
        .toList();
  }
}
