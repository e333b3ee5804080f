package io.quorate.placement.schedule;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.placement.registry.RegionLoad;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides for one region whether its leader or a replica moves for the sake of load, or whether it
 * is split. A region qualifies if it has been hot for some heartbeats. On a saturated store that
 * another one can relieve, its share of the store's load counts instead of its rate. Not
 * thread-safe; used within one call of {@link HotRegions}.
 */
final class HotRegionRules {
  /** Share of its load by which a store must exceed another to give it a leader, or to split. */
  private static final double UNEVEN = 0.25;

  /** Share of a saturated store's load above which a region may be split. */
  private static final double SPLIT_SHARE = 0.2;

  /**
   * Share of a store's writes above which a written region may be split to divide its leader's
   * work. Followers do most of that work too, and each further region makes the batches smaller.
   */
  private static final double LEADER_SPLIT_SHARE = 1.0 / 3;

  /**
   * Factor by which the CPU time of a write rises once a single region is divided and the leaders
   * are spread: each stage then handles more and smaller batches.
   */
  private static final double FIRST_SPLIT_WRITE_COST = 2;

  /** The same for a read, which involves no log. */
  private static final double FIRST_SPLIT_READ_COST = 1.7;

  /** The same for a later split, and for one whose parts can have different stores. */
  private static final double FURTHER_SPLIT_COST = 1.2;

  /** Share of a saturated store's load below which a region is not worth a move. */
  private static final double MOVE_SHARE = 0.01;

  /** Heartbeats that a region on a saturated store needs. Saturation itself shows no mere burst. */
  private static final int SATURATED_SAMPLES = 2;

  private final SchedulingPlan plan;
  private final ScheduleConfig config;
  private final Isolation isolation;
  private final Imbalance imbalance;

  HotRegionRules(SchedulingPlan plan, ScheduleConfig config) {
    this.plan = plan;
    this.config = config;
    isolation = new Isolation(plan.view(), config);
    imbalance = new Imbalance(plan, config);
  }

  /** Returns false if no leader of the store can move. Saves the check of its regions. */
  boolean mayShedLeaders(int from) {
    return stores().anyMatch(to -> plan.takesLeaders(to) && hasUnevenLeaders(from, to));
  }

  /** Returns the highest rate of writes that may move from the store to any other. */
  double movableWrites(int from) {
    return stores()
        .filter(to -> plan.store(to).isUp() && plan.store(to).isMeantToServe())
        .mapToDouble(to -> imbalance.movableWrites(from, to))
        .max()
        .orElse(0);
  }

  /** Returns the region's share of the store's writes, or of its leaders' load if that is more. */
  double share(RegionInfo region, int store) {
    return Math.max(writeShare(region, store), leaderShare(region, store));
  }

  private double writeShare(RegionInfo region, int store) {
    return region.load().mean().written() / Math.max(1, writes(store));
  }

  private double leaderShare(RegionInfo region, int store) {
    return plan.leader(region) == store
        ? region.load().mean().bytes() / Math.max(1, leads(store))
        : 0;
  }

  /** Decides whether the leadership moves to a store whose leaders have less load. */
  SchedulingDecision leader(RegionInfo region) {
    String busy = plan.busy(region);
    int from = plan.leader(region);
    if (busy != null || from < 0) {
      return SchedulingDecision.nothing(
          busy != null ? busy : "no heartbeat was received from a leader on a live store");
    }
    boolean hot = isSustained(region, HotRegions.SAMPLES_MIN);
    boolean urgent = isMeasured(region) && leaderShare(region, from) >= MOVE_SHARE;
    IntPredicate helps = to -> (hot || (urgent && relievesProcessor(from, to)))
        && takesLeader(region, from, to)
        && region.load().mean().bytes() < movableLeaderLoad(from, to);
    int follower = least(followers(region).filter(helps), this::leads);
    if (follower >= 0) {
      return planned(
          region,
          List.of(new Step.TransferLeader(id(from), id(follower))),
          String.format(
              Locale.ROOT,
              "it is hot with %.0f bytes/s, and store %s has more load of hot leaders than store %s",
              region.load().mean().bytes(),
              id(from),
              id(follower)));
    }
    Peer peer = region.leader().orElseThrow();
    if (urgent && isMostlyRead(region) && whyNotMovable(region, from) == null) {
      int to = least(
          targets(region, peer, from, store -> relievesProcessor(from, store) && helps.test(store)),
          this::leads);
      if (to >= 0) {
        return moveLeader(region, peer, to);
      }
    }
    return hot
        ? SchedulingDecision.nothing("it is hot, but no move would improve the balance")
        : notHot(region);
  }

  /** Only a leader serves reads, so they reach further stores only with its replica. */
  private SchedulingDecision moveLeader(RegionInfo region, Peer leader, int to) {
    return planned(
        region,
        OperatorBuilder.replaceLeader(plan, region, new Step.AddLearner(id(to), 0), id(to)),
        String.format(
            Locale.ROOT,
            "it is read with %.0f bytes/s, and store %s is saturated",
            region.load().mean().read(),
            leader.store()));
  }

  private double movableLeaderLoad(int from, int to) {
    double here = leads(from);
    double there = leads(to);
    if (!hasUnevenLeaders(from, to) || relievesProcessor(to, from)) {
      return 0;
    }
    return here - there - imbalance.margin(relievesProcessor(from, to), from, here, to, there);
  }

  private SchedulingDecision notHot(RegionInfo region) {
    return HotRegions.isHot(region, config)
        ? SchedulingDecision.nothing("it has not been hot for long enough since its last change")
        : SchedulingDecision.nothing(() -> String.format(
            Locale.ROOT,
            "it is not hot: %.0f bytes/s over %d heartbeats, the threshold is %d over %d",
            region.load().bytes(),
            region.load().samples(),
            config.bytes(Setting.MIN_HOT_BYTE_RATE),
            HotRegions.SAMPLES_MIN));
  }

  /** Decides whether the region's replica on this store moves to a store with fewer writes. */
  SchedulingDecision replica(RegionInfo region, int from) {
    String fixed = whyNotMovable(region, from);
    if (fixed != null) {
      return SchedulingDecision.nothing(fixed);
    }
    Peer peer = region.descriptor().peerOn(id(from)).orElseThrow();
    double load = region.load().mean().written();
    // A burst would be over before the move.
    boolean hot = isSustained(region, RegionLoad.RECENT);
    boolean urgent = isMeasured(region) && writeShare(region, from) >= MOVE_SHARE;
    IntPredicate helps = store -> (hot || imbalance.relieves(from, store))
        && load < imbalance.movableWrites(from, store)
        && imbalance.isLoweredBy(region, from, store);
    int to = load > 0 && (hot || urgent) && !imbalance.servesReads(region, peer)
        ? least(targets(region, peer, from, helps), this::writes)
        : -1;
    if (to < 0) {
      return SchedulingDecision.nothing("moving a replica would not improve the balance");
    }
    return planned(
        region,
        OperatorBuilder.replace(plan, region, peer, id(to)),
        String.format(
            Locale.ROOT,
            "it is written with %.0f bytes/s, and store %s has more writes than store %s",
            load,
            id(from),
            id(to)));
  }

  private @Nullable String whyNotMovable(RegionInfo region, int from) {
    String unready = whyNotReady(region);
    if (unready != null) {
      return unready;
    }
    StoreFilterReason limit = StoreFilterReason.ofSource(plan.store(from), config);
    return limit == null ? null : limit.words();
  }

  private @Nullable String whyNotReady(RegionInfo region) {
    String busy = plan.busy(region);
    if (busy != null) {
      return busy;
    }
    return plan.leader(region) >= 0 && plan.isWhole(region, config)
        ? null
        : "its replicas must be repaired first";
  }

  /** Returns whether work waits for the store, or for the region's leader on it. */
  boolean isBottleneck(RegionInfo region, int store) {
    return plan.store(store).saturation().isSaturated() || isAtLimit(region, store);
  }

  private boolean isAtLimit(RegionInfo region, int store) {
    return region.load().atLimit() && plan.leader(region) == store;
  }

  /**
   * Decides whether a region that {@link #isBottleneck is a bottleneck} is split. That is so if
   * spare capacity could take a part of its load, but not the whole: another store, or for a region
   * at its own limit another processor. Each split lowers the loads, so splitting ends.
   */
  SchedulingDecision split(RegionInfo region, int from) {
    String unready = whyNotReady(region);
    if (unready != null) {
      return SchedulingDecision.nothing(unready);
    }
    if (isAtLimit(region, from) && hasIdleProcessor()) {
      return splitInHalves(
          region, "it saturates a thread, or has reached split-load-threshold or split-load-bytes");
    }
    if (!plan.store(from).saturation().isSaturated()) {
      return SchedulingDecision.nothing(
          "it saturates a thread, or has reached split-load-threshold or split-load-bytes, but no store has an idle processor");
    }
    if (!isMeasured(region) || share(region, from) <= SPLIT_SHARE) {
      return SchedulingDecision.nothing(() -> "store " + id(from)
          + " is saturated, but the region has not had a fifth of its load for long enough");
    }
    boolean spreadsWrites = hasTooManyWritesToMove(region, from);
    if (!spreadsWrites && !hasTooHotLeaderToMove(region, from)) {
      return SchedulingDecision.nothing(
          () -> "store " + id(from) + " is saturated, but a split would not relieve it");
    }
    boolean relievesDisk = spreadsWrites && plan.store(from).saturation().isDiskSaturated();
    if (!relievesDisk && !plan.isBelowLimit(from, Operator.Kind.HOT, 1)) {
      return SchedulingDecision.nothing(
          () -> "store " + id(from) + " is saturated, but running operators may relieve it");
    }
    if (!relievesDisk && region.load().recentBytes().size() < SATURATED_SAMPLES) {
      return SchedulingDecision.nothing(
          () -> "store " + id(from) + " is saturated, but the region's last move may relieve it");
    }
    if (!relievesDisk && lacksProcessorsForSplit(region, from)) {
      return SchedulingDecision.nothing(
          () -> "store " + id(from)
              + " is saturated, but the other stores have too little CPU left for the smaller batches after a split");
    }
    return splitInHalves(
        region,
        String.format(
            Locale.ROOT,
            "it has %.0f %% of the load of store %s, which is saturated",
            100 * share(region, from),
            id(from)));
  }

  private boolean hasIdleProcessor() {
    return stores()
        .mapToObj(plan::store)
        .anyMatch(store ->
            store.isUp() && store.isMeantToServe() && store.saturation().hasIdleProcessor());
  }

  private static SchedulingDecision splitInHalves(RegionInfo region, String why) {
    Bytes key = region.load().splitKey();
    KeyRange range = region.descriptor().range();
    if (key.compareTo(range.start()) <= 0 || !range.contains(key)) {
      return SchedulingDecision.nothing(
          why + ", but no key divides the region's load: one key is hot, or the keys ascend");
    }
    return planned(
        region, List.of(new Step.Split(List.of(key), region.descriptor().epoch())), why);
  }

  /**
   * Returns whether the stores that can share the region's work would be as busy after a split as
   * the saturated one is now. False if one of them does not report its use.
   */
  private boolean lacksProcessorsForSplit(RegionInfo region, int from) {
    Peer peer = region.descriptor().peerOn(id(from)).orElseThrow();
    DoubleSummaryStatistics holders = Arrays.stream(plan.storesOf(region, null))
        .filter(store -> store >= 0 && plan.store(store).isUp())
        .mapToDouble(this::processorUse)
        .summaryStatistics();
    DoubleSummaryStatistics others = futureTargets(
            region, peer, from, to -> relievesProcessor(from, to) && takesHalf(region, from, to))
        .mapToDouble(this::processorUse)
        .summaryStatistics();
    double cost = others.getCount() >= holders.getCount()
        ? FURTHER_SPLIT_COST
        : costOnSameStores(region, from);
    double work = holders.getSum() * cost + others.getSum();
    return work >= (double) (holders.getCount() + others.getCount()) * processorUse(from);
  }

  /**
   * Returns whether half of the region's load could move between the stores. A store with about the
   * same load gets none, even while a compaction makes the other one look busier.
   */
  private boolean takesHalf(RegionInfo region, int from, int to) {
    return isMostlyRead(region)
        ? region.load().mean().bytes() / 2 < leads(from) - leads(to)
        : region.load().mean().written() / 2 < writes(from) - writes(to);
  }

  /** Spreading the leaders costs most. With two equal ones, a store's batches are small already. */
  private double costOnSameStores(RegionInfo region, int store) {
    double held = 0;
    double ofSameLeader = 0;
    for (int index : plan.view().held(store)) {
      RegionInfo other = plan.view().region(index);
      held += other.load().mean().bytes();
      ofSameLeader +=
          plan.leader(other) == plan.leader(region) ? other.load().mean().bytes() : 0;
    }
    double undivided = Math.max(0, 2 * ofSameLeader / Math.max(1, held) - 1);
    double first = isMostlyRead(region) ? FIRST_SPLIT_READ_COST : FIRST_SPLIT_WRITE_COST;
    return FURTHER_SPLIT_COST + undivided * (first - FURTHER_SPLIT_COST);
  }

  private double processorUse(int store) {
    return plan.store(store).saturation().processorUse();
  }

  private boolean hasTooManyWritesToMove(RegionInfo region, int from) {
    if (writeShare(region, from) <= SPLIT_SHARE) {
      return false;
    }
    Peer peer = region.descriptor().peerOn(id(from)).orElseThrow();
    IntPredicate relieves =
        to -> imbalance.relieves(from, to) && isUneven(writes(from), writes(to));
    int to = least(futureTargets(region, peer, from, relieves), this::writes);
    return to >= 0 && region.load().mean().written() >= imbalance.movableWrites(from, to);
  }

  private boolean hasTooHotLeaderToMove(RegionInfo region, int from) {
    Peer peer = region.descriptor().peerOn(id(from)).orElseThrow();
    if (leaderShare(region, from) <= SPLIT_SHARE
        || (!isMostlyRead(region) && writeShare(region, from) <= LEADER_SPLIT_SHARE)) {
      return false;
    }
    IntPredicate relieves = to -> relievesProcessor(from, to)
        && isUneven(leads(from), leads(to))
        && takesLeader(region, from, to);
    IntStream others =
        isMostlyRead(region) ? futureTargets(region, peer, from, relieves) : IntStream.empty();
    int to = least(IntStream.concat(followers(region).filter(relieves), others), this::leads);
    return to >= 0 && region.load().mean().bytes() >= movableLeaderLoad(from, to);
  }

  /** Returns the wanted stores that may take the replica now. */
  private IntStream targets(RegionInfo region, Peer peer, int from, IntPredicate wanted) {
    int limit = config.count(Setting.HOT_REGION_SCHEDULE_LIMIT);
    return futureTargets(region, peer, from, wanted)
        .filter(to -> StoreFilterReason.ofTarget(plan.store(to), config) == null
            && plan.isBelowLimit(to, Operator.Kind.HOT, limit));
  }

  /** Same, including those that only have to wait for a limit. */
  private IntStream futureTargets(RegionInfo region, Peer peer, int from, IntPredicate wanted) {
    int[] others = plan.storesOf(region, peer);
    double apart = isolation.score(from, others);
    return stores().filter(wanted).filter(to -> {
      StoreFilterReason refusal =
          OperatorBuilder.refusal(plan, config, isolation, others, region, to);
      return (refusal == null || (refusal.isLimit() && !isolation.isTooClose(to, others)))
          && isolation.score(to, others) >= apart;
    });
  }

  private IntStream followers(RegionInfo region) {
    return region.descriptor().peers().stream()
        .mapToInt(peer -> OperatorBuilder.healthyFollower(plan, region, peer))
        .filter(store -> store >= 0);
  }

  /** Returns the store with the least load; -1 if there is none. */
  private static int least(IntStream stores, IntToDoubleFunction load) {
    return stores
        .reduce((best, next) -> load.applyAsDouble(next) < load.applyAsDouble(best) ? next : best)
        .orElse(-1);
  }

  private boolean takesLeader(RegionInfo region, int from, int to) {
    return plan.takesLeaders(to) && plan.view().keepsZone(region, from, to);
  }

  private boolean relievesProcessor(int from, int to) {
    return plan.store(from).saturation().isProcessorRelievedBy(plan.store(to).saturation());
  }

  private boolean isSustained(RegionInfo region, int heartbeats) {
    return region.load().isSustained((double) config.bytes(Setting.MIN_HOT_BYTE_RATE), heartbeats);
  }

  private static boolean isMeasured(RegionInfo region) {
    return region.load().mean().samples() >= SATURATED_SAMPLES;
  }

  private static boolean isMostlyRead(RegionInfo region) {
    return region.load().mean().read() > region.load().mean().written();
  }

  private boolean hasUnevenLeaders(int from, int to) {
    return leads(from) - leads(to)
        > imbalance.strictness(Operator.Kind.HOT, from, to) * UNEVEN * leads(from);
  }

  private static boolean isUneven(double here, double there) {
    return here - there > UNEVEN * here;
  }

  private IntStream stores() {
    return IntStream.range(0, plan.storeCount());
  }

  private double leads(int store) {
    return plan.store(store).tally().leaderLoad();
  }

  private double writes(int store) {
    return plan.store(store).tally().writeLoad();
  }

  private StoreId id(int store) {
    return plan.store(store).id();
  }

  private static SchedulingDecision planned(RegionInfo region, List<Step> steps, String why) {
    return new SchedulingDecision.Planned(
        new Operator(HotRegions.NAME, Operator.Kind.HOT, region, steps, why));
  }
}
