package io.quorate.placement.schedule;

import io.quorate.model.Peer;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.RegionInfo;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Balances the bytes per store: from the fullest store to the emptiest one that accepts a replica.
 * It moves a replica only if this reduces their difference by more than the tolerance, and lowers
 * the {@link Imbalance}. So no move is ever reversed (as in TiKV's PD,
 * schedulers/balance_region.go).
 */
public final class BalanceRegions implements Scheduler {
  public static final String NAME = "balance-region-scheduler";

  /** Maximum number of moves in one round. The next round takes their effect into account. */
  private static final int PLANNED_PER_ROUND = 256;

  /** Maximum number of regions of a store that are checked in one round. */
  private static final int TRIES_PER_STORE = 64;

  /**
   * Share of the largest store's regions that is tolerated as a difference (as in TiKV's PD,
   * adjustTolerantRatio).
   */
  private static final double TOLERANT_SHARE = 0.005;

  private static final double FULL = 1e18;

  /** Additional weight of the bytes on a disk that has reached low-space-ratio. */
  private static final double STEEP = 9;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<Operator> plan(ClusterView view, ScheduleConfig scheduleConfig) {
    SchedulingPlan schedulingPlan = new SchedulingPlan(view);
    if (view.storeCount() < 2) {
      return List.of();
    }
    Isolation isolation = new Isolation(view, scheduleConfig);
    double tolerance = tolerance(view, scheduleConfig);
    Imbalance imbalance = new Imbalance(schedulingPlan, scheduleConfig);
    int[] tried = new int[view.storeCount()];
    while (schedulingPlan.planned().size() < PLANNED_PER_ROUND) {
      Integer[] order = byScore(schedulingPlan, scheduleConfig);
      if (!planOne(schedulingPlan, scheduleConfig, isolation, imbalance, tolerance, order, tried)) {
        break;
      }
    }
    return schedulingPlan.planned();
  }

  /** Plans one move. Tries the stores as sources in descending order of their score. */
  private static boolean planOne(
      SchedulingPlan schedulingPlan,
      ScheduleConfig scheduleConfig,
      Isolation isolation,
      Imbalance imbalance,
      double tolerance,
      Integer[] order,
      int[] tried) {
    double lowest = lowest(schedulingPlan, scheduleConfig, order);
    for (int at = order.length - 1; at > 0; at--) {
      int source = order[at];
      if (score(schedulingPlan.store(source), scheduleConfig) - lowest
          <= tolerance + ClusterView.SIZE_MIN) {
        return false;
      }
      int[] held = schedulingPlan.view().held(source);
      int from = held.length == 0 ? 0 : (int) (schedulingPlan.view().round() * 17 % held.length);
      while (tried[source] < Math.min(TRIES_PER_STORE, held.length)) {
        RegionInfo region =
            schedulingPlan.view().region(held[(from + tried[source]++) % held.length]);
        Peer peer = peerOn(schedulingPlan, region, source);
        if (peer != null
            && move(
                    schedulingPlan,
                    scheduleConfig,
                    isolation,
                    imbalance,
                    tolerance,
                    order,
                    region,
                    peer)
                instanceof SchedulingDecision.Planned planned
            && schedulingPlan.isBelowLimit(
                planned.operator(), scheduleConfig.count(Setting.REGION_SCHEDULE_LIMIT))) {
          schedulingPlan.add(planned.operator());
          return true;
        }
      }
    }
    return false;
  }

  private static double lowest(
      SchedulingPlan schedulingPlan, ScheduleConfig scheduleConfig, Integer[] order) {
    for (int store : order) {
      if (StoreFilterReason.ofTarget(schedulingPlan.store(store), scheduleConfig) == null
          && isBelowLimit(schedulingPlan, scheduleConfig, store)) {
        return score(schedulingPlan.store(store), scheduleConfig);
      }
    }
    return Double.MAX_VALUE;
  }

  private static boolean isBelowLimit(SchedulingPlan plan, ScheduleConfig config, int store) {
    return plan.isBelowLimit(
        store, Operator.Kind.REGION, config.count(Setting.REGION_SCHEDULE_LIMIT));
  }

  @Override
  public SchedulingDecision judge(
      ClusterView view, ScheduleConfig scheduleConfig, RegionInfo region) {
    SchedulingPlan schedulingPlan = new SchedulingPlan(view);
    Isolation isolation = new Isolation(view, scheduleConfig);
    Integer[] order = byScore(schedulingPlan, scheduleConfig);
    StringBuilder description = new StringBuilder();
    for (Peer peer : region.descriptor().peers()) {
      SchedulingDecision schedulingDecision = move(
          schedulingPlan,
          scheduleConfig,
          isolation,
          new Imbalance(schedulingPlan, scheduleConfig),
          tolerance(view, scheduleConfig),
          order,
          region,
          peer);
      if (schedulingDecision.isPlanned()) {
        return schedulingDecision;
      }
      description.append(description.length() == 0 ? "" : "; ").append(schedulingDecision.why());
    }
    return SchedulingDecision.nothing(description.toString());
  }

  /** Decides whether this replica should move to another store. */
  private static SchedulingDecision move(
      SchedulingPlan schedulingPlan,
      ScheduleConfig scheduleConfig,
      Isolation isolation,
      Imbalance imbalance,
      double tolerance,
      Integer[] order,
      RegionInfo region,
      Peer peer) {
    int source = schedulingPlan.view().indexOf(peer.store());
    String fixed = whyNotMovable(schedulingPlan, scheduleConfig, imbalance, region, peer);
    if (fixed != null) {
      return SchedulingDecision.nothing(fixed);
    }
    StoreFilterReason storeFilterReason =
        StoreFilterReason.ofSource(schedulingPlan.store(source), scheduleConfig);
    if (storeFilterReason != null) {
      return SchedulingDecision.nothing(() ->
          "store " + peer.store() + " cannot give up a replica: " + storeFilterReason.words());
    }
    int[] others = schedulingPlan.storesOf(region, peer);
    double apart = isolation.score(source, others);
    double least = ClusterView.size(region) + tolerance;
    double weight = weight(schedulingPlan.store(source), scheduleConfig);
    double full = score(schedulingPlan.store(source), scheduleConfig);
    boolean waits = false;
    for (int target : order) {
      double difference = full - score(schedulingPlan.store(target), scheduleConfig);
      // Use the greater weight: otherwise a later round could reverse the move.
      double needed = Math.max(
          least * Math.max(weight, weight(schedulingPlan.store(target), scheduleConfig)),
          imbalance.toleratedSize(region, source, target));
      if (difference <= needed && waits) {
        return SchedulingDecision.nothing("the emptier stores have reached region-schedule-limit");
      }
      if (difference <= needed) {
        return target == source
            ? SchedulingDecision.nothing("no store is emptier than store " + peer.store())
            : tooSmall(peer, schedulingPlan.store(target), difference, needed);
      }
      if (OperatorBuilder.refusal(schedulingPlan, scheduleConfig, isolation, others, region, target)
              == null
          && isolation.score(target, others) >= apart
          && isWorthMoving(schedulingPlan, scheduleConfig, region, source, target)
          && imbalance.isLoweredBy(region, source, target)) {
        if (isBelowLimit(schedulingPlan, scheduleConfig, target)) {
          return planned(
              schedulingPlan, region, peer, schedulingPlan.store(target).id(), difference);
        }
        waits = true;
      }
    }
    return SchedulingDecision.nothing(() -> "store " + peer.store() + " has no target store: "
        + OperatorBuilder.whyNoTarget(schedulingPlan, scheduleConfig, isolation, others, region));
  }

  private static @Nullable String whyNotMovable(
      SchedulingPlan plan,
      ScheduleConfig config,
      Imbalance imbalance,
      RegionInfo region,
      Peer peer) {
    String busy = plan.busy(region);
    if (busy != null) {
      return busy;
    }
    int source = plan.view().indexOf(peer.store());
    if (source < 0 || plan.leader(region) < 0 || !plan.isWhole(region, config)) {
      return "its replicas must be repaired first";
    }
    if (imbalance.servesReads(region, peer)) {
      return "its leader serves many reads: only the hot region scheduler moves it";
    }
    return isBelowLimit(plan, config, source)
        ? null
        : "store " + peer.store() + " has reached region-schedule-limit";
  }

  /**
   * An almost empty region cannot make up for large ones. It moves only to even out the numbers of
   * replicas, or away from a disk that fills up.
   */
  private static boolean isWorthMoving(
      SchedulingPlan plan, ScheduleConfig config, RegionInfo region, int from, int to) {
    return region.approximateBytes() >= ClusterView.SIZE_MIN
        || plan.store(from).tally().replicas() > plan.store(to).tally().replicas() + 1
        || weight(plan.store(from), config) > weight(plan.store(to), config);
  }

  private static SchedulingDecision planned(
      SchedulingPlan schedulingPlan, RegionInfo region, Peer peer, StoreId to, double difference) {
    return new SchedulingDecision.Planned(new Operator(
        NAME,
        Operator.Kind.REGION,
        region,
        OperatorBuilder.replace(schedulingPlan, region, peer, to),
        String.format(
            "store %s is %.1f MiB fuller than store %s", peer.store(), mib(difference), to)));
  }

  private static SchedulingDecision tooSmall(
      Peer peer, StoreView target, double difference, double needed) {
    return SchedulingDecision.nothing(() -> String.format(
        "from store %s to %s the balance would improve too little: they differ by %.1f MiB, the minimum is %.1f",
        peer.store(), target.id(), mib(difference), mib(needed)));
  }

  private static double mib(double bytes) {
    return bytes / (1 << 20);
  }

  /**
   * Returns the live stores in service, ordered by score. Equal scores keep the order of the view,
   * so that equal views give equal plans.
   */
  private static Integer[] byScore(SchedulingPlan schedulingPlan, ScheduleConfig scheduleConfig) {
    double[] scores = new double[schedulingPlan.storeCount()];
    Integer[] order = new Integer[scores.length];
    int count = 0;
    for (int i = 0; i < scores.length; i++) {
      scores[i] = score(schedulingPlan.store(i), scheduleConfig);
      if (schedulingPlan.store(i).isMeantToServe() && schedulingPlan.store(i).isUp()) {
        order[count++] = i;
      }
    }
    Integer[] counted = Arrays.copyOf(order, count);
    Arrays.sort(counted, Comparator.comparingDouble(store -> scores[store]));
    return counted;
  }

  /** Returns the difference that is tolerated, in bytes. */
  static double tolerance(ClusterView view, ScheduleConfig scheduleConfig) {
    long bytes = 0;
    long replicas = 0;
    int most = 0;
    for (int i = 0; i < view.storeCount(); i++) {
      StoreView.Tally tally = view.store(i).tally();
      bytes += tally.bytes();
      replicas += tally.replicas();
      most = Math.max(most, tally.replicas());
    }
    double average = replicas == 0 ? ClusterView.SIZE_MIN : (double) bytes / replicas;
    double ratio = scheduleConfig.ratio(Setting.TOLERANT_SIZE_RATIO);
    return average * (ratio > 0 ? ratio : Math.max(1, TOLERANT_SHARE * most));
  }

  /**
   * Returns how full a store is. The score is the number of its bytes while there is enough space.
   * Between high-space-ratio and low-space-ratio the weight of the bytes grows. Beyond that, only
   * the missing free space counts (similar to TiKV's PD, core/store.go, regionScoreV1).
   */
  static double score(StoreView store, ScheduleConfig scheduleConfig) {
    return StoreFilterReason.isLowOnSpace(store, scheduleConfig)
        ? FULL - store.disk().available()
        : store.tally().bytes() * weight(store, scheduleConfig);
  }

  static double weight(StoreView store, ScheduleConfig scheduleConfig) {
    StoreView.Disk disk = store.disk();
    double high = scheduleConfig.ratio(Setting.HIGH_SPACE_RATIO);
    double low = scheduleConfig.ratio(Setting.LOW_SPACE_RATIO);
    if (disk.capacity() == 0 || low <= high) {
      return 1;
    }
    double full = 1 - (double) disk.available() / disk.capacity();
    return 1 + STEEP * Math.min(1, Math.max(0, (full - high) / (low - high)));
  }

  private static @Nullable Peer peerOn(
      SchedulingPlan schedulingPlan, RegionInfo region, int store) {
    List<Peer> peers = region.descriptor().peers();
    for (int i = 0; i < peers.size(); i++) {
      if (schedulingPlan.view().indexOf(peers.get(i).store()) == store) {
        return peers.get(i);
      }
    }
    return null;
  }
}
