package io.quorate.placement.schedule;

import io.quorate.model.Peer;
import io.quorate.placement.registry.RegionInfo;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Balances the bytes per store: from the fullest store to the emptiest one that accepts a replica.
 * It moves a replica only if this reduces their difference by more than the tolerance, and lowers
 * the {@link Imbalance}. So no move is ever reversed (as in TiKV's PD,
 * schedulers/balance_region.go).
 *
 * <p>While a store can give a replica to one that lacks its share, now or after a limit, it gives
 * none to others. They would have to pass the data on later.
 */
public final class BalanceRegions implements Scheduler {
  public static final String NAME = "balance-region-scheduler";

  /** Maximum number of moves in one round. The next round takes their effect into account. */
  private static final int PLANNED_PER_ROUND = 256;

  /** Maximum number of regions of a store that are checked in one round. */
  private static final int TRIES_PER_STORE = 64;

  private static final int MIN_STRIDE = 17;

  /**
   * Share of the largest store's regions that is tolerated as a difference (as in TiKV's PD,
   * adjustTolerantRatio).
   */
  private static final double TOLERANT_SHARE = 0.005;

  private static final double FULL = 1e18;

  /** Additional weight of the bytes on a disk that has reached low-space-ratio. */
  private static final double STEEP = 9;

  /** Share of a disk by which its next peak may exceed the recent ones. */
  private static final double SPACE_MARGIN = 0.03;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<Operator> plan(ClusterView view, ScheduleConfig scheduleConfig) {
    if (view.storeCount() < 2) {
      return List.of();
    }
    return new Pass(view, scheduleConfig, /* onlyFills= */ false).plan();
  }

  private static boolean isBelowLimit(SchedulingPlan plan, ScheduleConfig config, int store) {
    return plan.isBelowLimit(
        store, Operator.Kind.REGION, config.count(Setting.REGION_SCHEDULE_LIMIT));
  }

  @Override
  public SchedulingDecision judge(
      ClusterView view, ScheduleConfig scheduleConfig, RegionInfo region) {
    Pass pass = new Pass(view, scheduleConfig, /* onlyFills= */ false);
    StringBuilder description = new StringBuilder();
    for (Peer peer : region.descriptor().peers()) {
      SchedulingDecision schedulingDecision = pass.move(region, peer);
      if (schedulingDecision.isPlanned()) {
        return schedulingDecision;
      }
      description.append(description.length() == 0 ? "" : "; ").append(schedulingDecision.why());
    }
    return SchedulingDecision.nothing(description.toString());
  }

  static boolean wouldMove(ClusterView view, ScheduleConfig config, RegionInfo region, Peer peer) {
    return new Pass(view, config, /* onlyFills= */ false).move(region, peer).isPlanned();
  }

  /** The state of one pass over the stores. */
  private static final class Pass {
    private final SchedulingPlan plan;
    private final ScheduleConfig config;
    private final Isolation isolation;
    private final Imbalance imbalance;
    private final double tolerance;

    /** The mean score. A move fills a store if it leaves it at or below this. */
    private final double share;

    private final boolean onlyFills;
    private final boolean hasNewStore;
    private final boolean isRepairing;

    /** By store: whether it could fill another one without the limits. Computed on use. */
    private final Map<Integer, Boolean> couldFill = new HashMap<>();

    /** By store. */
    private final Map<Integer, Iterator<RegionInfo>> untried = new HashMap<>();

    private Integer[] order;

    Pass(ClusterView view, ScheduleConfig config, boolean onlyFills) {
      this.plan = new SchedulingPlan(view);
      this.config = config;
      this.onlyFills = onlyFills;
      isRepairing = view.busy().running().values().stream()
          .anyMatch(running ->
              running.kind() == Operator.Kind.REPLICA && !running.copiesFrom(0).isEmpty());
      hasNewStore = view.stores().stream().anyMatch(store -> store.quota().isNew());
      isolation = new Isolation(view, config);
      imbalance = new Imbalance(plan, config);
      tolerance = tolerance(view, config);
      order = byScore(plan, config);
      share = Arrays.stream(order)
          .map(view::store)
          .mapToDouble(store -> store.tally().bytes() * weight(store, config))
          .average()
          .orElse(0);
    }

    List<Operator> plan() {
      while (plan.planned().size() < PLANNED_PER_ROUND && planOne()) {
        order = byScore(plan, config);
      }
      return plan.planned();
    }

    /** Plans one move. Tries the stores as sources in descending order of their score. */
    private boolean planOne() {
      double lowest = lowest();
      for (int at = order.length - 1; at > 0; at--) {
        int source = order[at];
        if (score(plan.store(source), config) - lowest <= tolerance + ClusterView.SIZE_MIN) {
          return false;
        }
        if (planFrom(source)) {
          return true;
        }
      }
      return false;
    }

    private boolean planFrom(int source) {
      Iterator<RegionInfo> regions = untried.computeIfAbsent(source, this::candidates);
      while (regions.hasNext()) {
        RegionInfo region = regions.next();
        Peer peer = peerOn(plan, region, source);
        if (peer != null
            && move(region, peer) instanceof SchedulingDecision.Planned planned
            && plan.isBelowLimit(planned.operator(), config.count(Setting.REGION_SCHEDULE_LIMIT))) {
          plan.add(planned.operator());
          return true;
        }
      }
      return false;
    }

    /**
     * Returns this round's sample of a store's regions. Each region comes first in some round, so a
     * move that {@link BalanceHysteresis} holds back cannot hide the others for ever.
     *
     * <p>While a store is new, those that exceed the tolerance come first: as the last move, one
     * could leave its source so far below the others that it gets a replica again. The sample is
     * not sorted by size, since all stores would then give the same regions.
     */
    private Iterator<RegionInfo> candidates(int source) {
      int[] held = plan.view().held(source);
      long from = plan.view().round() * stride(held.length);
      return IntStream.range(0, Math.min(TRIES_PER_STORE, held.length))
          .mapToObj(at -> plan.view().region(held[(int) ((from + at) % held.length)]))
          .sorted(
              Comparator.comparing(region -> hasNewStore && ClusterView.size(region) <= tolerance))
          .iterator();
    }

    private double lowest() {
      for (int store : order) {
        if (StoreFilterReason.ofTarget(plan.store(store), config) == null
            && isBelowLimit(plan, config, store)) {
          return score(plan.store(store), config);
        }
      }
      return Double.MAX_VALUE;
    }

    /** Decides whether this replica should move to another store. */
    SchedulingDecision move(RegionInfo region, Peer peer) {
      String fixed = whyNotMovable(plan, config, imbalance, region, peer);
      if (fixed != null) {
        return SchedulingDecision.nothing(fixed);
      }
      int source = plan.view().indexOf(peer.store());
      StoreView from = plan.store(source);
      StoreFilterReason refusal = StoreFilterReason.ofSource(from, config);
      if (refusal != null) {
        return SchedulingDecision.nothing(
            () -> "store " + peer.store() + " cannot give up a replica: " + refusal.words());
      }
      int[] others = plan.storesOf(region, peer);
      double apart = isolation.score(source, others);
      String waits = null;
      for (int target : order) {
        StoreView to = plan.store(target);
        // Otherwise chance would decide on the last move to a new store, and maybe much later.
        double tolerated = to.quota().isNew() ? tolerance / 2 : toleratedFor(region);
        // Use the greater weight: otherwise a later round could reverse the move.
        double needed = Math.max(
            (ClusterView.size(region) + tolerated)
                * Math.max(weight(from, config), weight(to, config)),
            imbalance.toleratedSize(region, source, target));
        if (score(from, config) - score(to, config) <= needed) {
          return waits != null ? SchedulingDecision.nothing(waits) : tooSmall(from, to, needed);
        }
        if (OperatorBuilder.refusal(plan, config, isolation, others, region, target) == null
            && isolation.score(target, others) >= apart
            && isWorthMoving(plan, config, region, source, target)
            && !overshoots(from, to, ClusterView.size(region), config)
            && imbalance.isLoweredBy(region, source, target)) {
          if (!fills(to, region) && mustFill(source)) {
            return SchedulingDecision.nothing("the stores that lack their share are filled first");
          }
          String notYet = whyNotYet(region, source, target);
          if (notYet == null) {
            return new SchedulingDecision.Planned(new Operator(
                NAME,
                Operator.Kind.REGION,
                region,
                OperatorBuilder.replace(plan, region, peer, to.id()),
                reason(from, to)));
          }
          waits = waits == null ? notYet : waits;
        }
      }
      return SchedulingDecision.nothing(() -> "store " + peer.store() + " has no target store: "
          + OperatorBuilder.whyNoTarget(plan, config, isolation, others, region));
    }

    /** While a store is new, an old one that has given a large region must wait for it. */
    private boolean fills(StoreView to, RegionInfo region) {
      return score(to, config) + ClusterView.size(region) * weight(to, config) <= share
          && (to.quota().isNew() || !hasNewStore);
    }

    /** Many moves of small regions would remove a difference that is barely above the tolerance. */
    private double toleratedFor(RegionInfo region) {
      return Math.max(tolerance, 1.5 * tolerance - ClusterView.size(region));
    }

    private boolean mustFill(int source) {
      return onlyFills
          || couldFill.computeIfAbsent(
              source,
              any -> !StoreFilterReason.isLowOnSpace(plan.store(source), config)
                  && new Pass(plan.view().withoutLimits(), config, /* onlyFills= */ true)
                      .planFrom(source));
    }

    private @Nullable String whyNotYet(RegionInfo region, int source, int target) {
      if (isRepairing
          && !plan.store(target).quota().isNew()
          && !StoreFilterReason.isLowOnSpace(plan.store(source), config)) {
        // Those still to come go to the emptiest stores, and may even them out for nothing.
        return "it waits for the repairs and drains of other regions";
      }
      if (!isBelowLimit(plan, config, target)) {
        return "the emptier stores have reached region-schedule-limit";
      }
      return plan.hasSlots(Operator.Kind.REGION, region, target)
          ? null
          : "it waits for running copies of other regions";
    }

    private String reason(StoreView from, StoreView to) {
      long more = from.tally().bytes() - to.tally().bytes();
      return more > tolerance && !StoreFilterReason.isLowOnSpace(from, config)
          ? String.format(
              Locale.ROOT,
              "store %s is %.1f MiB fuller than store %s",
              from.id(),
              mib((double) more),
              to.id())
          : String.format(
              Locale.ROOT,
              "the disk of store %s is %.0f %% full, that of store %s %.0f %%",
              from.id(),
              100 * usedShare(from),
              to.id(),
              100 * usedShare(to));
    }

    private SchedulingDecision tooSmall(StoreView from, StoreView to, double needed) {
      if (from.id().equals(to.id())) {
        return SchedulingDecision.nothing("no store is emptier than store " + from.id());
      }
      return SchedulingDecision.nothing(() -> String.format(
          Locale.ROOT,
          "from store %s to %s the balance would improve too little: they differ by %.1f MiB, %s",
          from.id(),
          to.id(),
          mib((double) (from.tally().bytes() - to.tally().bytes())),
          weight(from, config) > 1 || weight(to, config) > 1
              ? String.format(
                  Locale.ROOT,
                  "their disks are %.0f and %.0f %% full",
                  100 * usedShare(from),
                  100 * usedShare(to))
              : String.format(Locale.ROOT, "the minimum is %.1f", mib(needed))));
    }
  }

  /** Returns by how much the sample advances in a round. It is coprime to the number of regions. */
  private static int stride(int regions) {
    BigInteger count = BigInteger.valueOf(Math.max(1, regions));
    int stride = MIN_STRIDE;
    while (!count.gcd(BigInteger.valueOf(stride)).equals(BigInteger.ONE)) {
      stride++;
    }
    return stride;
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
    if (region.uncounted()
        && SchedulingPlan.isSmall(region)
        && !StoreFilterReason.isLowOnSpace(plan.store(source), config)) {
      // An estimate from the table files lacks the long values.
      return "its size is not counted yet";
    }
    if (plan.isBesideMerge(region)) {
      return "its neighbour may be moving to its stores for a merge";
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

  /**
   * Returns whether the target would end with more data than the source has, both in bytes and
   * relative to their disks. A disk stays full for a while after its replicas have left. By its
   * free space alone, a store would give away all of them, and then get them back.
   */
  private static boolean overshoots(
      StoreView from, StoreView to, long size, ScheduleConfig config) {
    double source = (double) from.tally().bytes();
    double target = (double) (to.tally().bytes() + size);
    return target >= source
        && usableBytes(from, config) > 0
        && to.disk().capacity() > 0
        && target * usableBytes(from, config) >= source * usableBytes(to, config);
  }

  /** Returns the size of the store's files at which its disk reaches low-space-ratio. */
  private static double usableBytes(StoreView store, ScheduleConfig config) {
    StoreView.Disk disk = store.disk();
    return disk.used()
        + disk.available()
        - (1 - config.ratio(Setting.LOW_SPACE_RATIO)) * disk.capacity();
  }

  /** Returns 0 before the store's first report. */
  private static double usedShare(StoreView store) {
    StoreView.Disk disk = store.disk();
    return disk.capacity() == 0 ? 0 : 1 - (double) disk.available() / disk.capacity();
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
    long bytes = store.tally().bytes();
    return score(store, bytes, store.disk().availableAtBest(bytes), scheduleConfig);
  }

  private static double score(
      StoreView store, long bytes, double available, ScheduleConfig config) {
    return StoreFilterReason.isLowOnSpace(store, available, config)
        ? FULL - available
        : bytes * weight(store, available, config);
  }

  static double weight(StoreView store, ScheduleConfig scheduleConfig) {
    return weight(store, store.disk().availableAtBest(store.tally().bytes()), scheduleConfig);
  }

  private static double weight(StoreView store, double available, ScheduleConfig config) {
    double high = config.ratio(Setting.HIGH_SPACE_RATIO);
    double low = config.ratio(Setting.LOW_SPACE_RATIO);
    if (low <= high || store.disk().capacity() == 0) {
      return 1;
    }
    double used = 1 - available / store.disk().capacity();
    return 1 + STEEP * Math.min(1, Math.max(0, (used - high) / (low - high)));
  }

  /**
   * Returns whether the target might have to give the replica back for lack of space, when its disk
   * is as full again as it has lately been.
   */
  static boolean mayFillUp(StoreView from, StoreView to, long size, ScheduleConfig config) {
    long bytes = to.tally().bytes() + size;
    // Equal disks have equal peaks. A margin would keep a new store from its share.
    double margin = to.disk().capacity() == from.disk().capacity() ? 0 : SPACE_MARGIN;
    double available = to.disk().availableAtWorst(bytes) - margin * to.disk().capacity();
    return to.disk().forecast().isPresent()
        && weight(to, available, config) > weight(from, config)
        && score(to, bytes, available, config) > score(from, config);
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
