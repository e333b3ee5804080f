package io.quorate.placement.schedule;

import io.quorate.model.Peer;
import io.quorate.placement.registry.MeanLoad;
import io.quorate.placement.registry.RegionInfo;
import java.util.Arrays;
import java.util.function.ToDoubleFunction;

/**
 * The one score by which replicas are balanced: over all stores, the sum of the squared distances
 * from the mean size and from the mean rate of writes. A replica moves for size or for load only if
 * that lowers this score. So no scheduler undoes the move of another, and balancing ends. Not
 * thread-safe; used within one call of a scheduler.
 */
final class Imbalance {
  /** Stores within this share of the mean are balanced. */
  private static final double TOLERANCE = 0.05;

  /** Weight of the load against the size. Uneven load slows clients now; uneven size does not. */
  private static final double LOAD_WEIGHT = 4;

  /** Standard errors by which two loads must differ. Among many stores, fewer occur by chance. */
  private static final double SIGNIFICANT = 3;

  /** Share of a store's load from which a difference counts, however much the rates vary. */
  private static final double MAX_NOISE = 0.4;

  private final SchedulingPlan plan;
  private final ScheduleConfig config;
  private final double meanBytes;
  private final double meanWrites;

  /** Standard error of each store's load, as a share of it; NaN until it is needed. */
  private final double[] errors;

  Imbalance(SchedulingPlan plan, ScheduleConfig config) {
    this.plan = plan;
    this.config = config;
    meanBytes = Math.max(ClusterView.SIZE_MIN, mean(plan, store -> store.tally().bytes()));
    meanWrites = mean(plan, store -> store.tally().writeLoad());
    errors = new double[plan.storeCount()];
    Arrays.fill(errors, Double.NaN);
  }

  private static double mean(SchedulingPlan plan, ToDoubleFunction<StoreView> value) {
    return Arrays.stream(plan.stores())
        .filter(store -> store.isUp() && store.isMeantToServe())
        .mapToDouble(value)
        .average()
        .orElse(0);
  }

  /** Returns whether moving the region's replica between these stores lowers the score. */
  boolean isLoweredBy(RegionInfo region, int from, int to) {
    StoreView source = plan.store(from);
    StoreView target = plan.store(to);
    if (BalanceRegions.mayFillUp(source, target, ClusterView.size(region), config)) {
      return false;
    }
    double size = ClusterView.size(region)
        * Math.max(BalanceRegions.weight(source, config), BalanceRegions.weight(target, config));
    double fuller = BalanceRegions.score(source, config) - BalanceRegions.score(target, config);
    double writes =
        isShorterOfSpace(from, to) && fuller > size ? 0 : region.load().mean().written();
    double busier = source.tally().writeLoad() - target.tally().writeLoad();
    // A small load matters little, unless it is too much for one of the stores.
    double scale = relieves(from, to) || relieves(to, from)
        ? Math.max(meanWrites, 1)
        : Math.max(meanWrites, (double) config.bytes(Setting.MIN_HOT_BYTE_RATE));
    return size * (fuller - size) / (meanBytes * meanBytes)
            + LOAD_WEIGHT * writes * (busier - writes) / (scale * scale)
        > 0;
  }

  /**
   * Returns the difference in size for which the region does not leave the store. A region with
   * writes moves only for a clear one: for a small one, chance in the rates would decide.
   */
  double toleratedSize(RegionInfo region, int from, int to) {
    return HotRegions.isWarm(region.load().mean().written(), config)
        ? strictness(Operator.Kind.REGION, from, to)
            * TOLERANCE
            * (double) plan.store(from).tally().bytes()
        : 0;
  }

  /**
   * Returns the factor for the tolerances of load between two stores. They are halved while the
   * target is new, and while operators of this kind change one of the stores. So balancing ends
   * well inside its tolerance, where chance does not start it again.
   */
  double strictness(Operator.Kind kind, int from, int to) {
    boolean inProgress = !plan.isBelowLimit(from, kind, 1) || !plan.isBelowLimit(to, kind, 1);
    return inProgress || plan.store(to).quota().isNew() ? 0.5 : 1;
  }

  /** A disk that fills up matters more than the load. */
  private boolean isShorterOfSpace(int store, int other) {
    return BalanceRegions.weight(plan.store(store), config)
        > (1 + TOLERANCE) * BalanceRegions.weight(plan.store(other), config);
  }

  /** Returns whether the second store has to spare what the first one waits for. */
  boolean relieves(int from, int to) {
    return plan.store(from).saturation().isRelievedBy(plan.store(to).saturation());
  }

  /**
   * Returns the highest rate of writes that may move between the stores for the sake of load; 0 or
   * less if none may.
   */
  double movableWrites(int from, int to) {
    double here = plan.store(from).tally().writeLoad();
    double there = plan.store(to).tally().writeLoad();
    double tolerance = strictness(Operator.Kind.HOT, from, to) * TOLERANCE;
    boolean balanced =
        here <= (1 + tolerance) * meanWrites && there >= (1 - tolerance) * meanWrites;
    if (balanced || here <= there || relieves(to, from) || isShorterOfSpace(to, from)) {
      return 0;
    }
    return here - there - margin(relieves(from, to), from, here, to, there);
  }

  /**
   * Returns the difference between these loads of two stores that may be chance.
   *
   * @param relieves whether only the first store is saturated, which is no chance
   */
  double margin(boolean relieves, int from, double here, int to, double there) {
    if (relieves) {
      return TOLERANCE * here;
    }
    double chance = SIGNIFICANT * Math.hypot(error(from) * here, error(to) * there);
    return strictness(Operator.Kind.HOT, from, to)
        * Math.max(TOLERANCE / 2 * here, Math.min(MAX_NOISE * here, chance));
  }

  /** The errors of the regions add up, since the regions of a store slow down together. */
  private double error(int store) {
    if (Double.isNaN(errors[store])) {
      double error = 0;
      double load = 0;
      for (int index : plan.view().held(store)) {
        MeanLoad mean = plan.view().region(index).load().mean();
        error += mean.error();
        load += mean.bytes();
      }
      errors[store] = load == 0 ? 0 : error / load;
    }
    return errors[store];
  }

  /**
   * Returns whether the replica serves more reads than it takes writes. The score does not count
   * reads, so it must not move this replica.
   */
  boolean servesReads(RegionInfo region, Peer peer) {
    MeanLoad load = region.load().mean();
    return load.read() > load.written()
        && HotRegions.isWarm(load.read(), config)
        && OperatorBuilder.leads(region, peer);
  }
}
