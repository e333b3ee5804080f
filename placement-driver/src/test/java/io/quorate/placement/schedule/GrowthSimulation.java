package io.quorate.placement.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.placement.registry.RegionLoad;
import io.quorate.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.ToDoubleFunction;

/**
 * Drives the real schedulers with 100 stores and 10,000 regions. In each step of ten seconds the
 * regions report their load, the schedulers plan one round, and most operators are completed. Rates
 * vary by chance for each store and each region, and a store that is asked for more than it can
 * write slows down all its regions.
 */
class GrowthSimulation {
  private static final int STORES = 100;
  private static final int REGIONS = 10_000;
  private static final long KEYS_PER_REGION = 1_000_000;

  /** Bytes per second that a store can write. */
  private static final double CAPACITY = 200e6;

  /** Replicas that a store may receive or give in one step. */
  private static final double STORE_LIMIT = 20;

  private static final double COMPLETED_IN_A_STEP = 0.6;

  /** Five minutes without an operator. */
  private static final int STEPS_OF_REST = 30;

  private final SimPlacementCluster cluster = new SimPlacementCluster();
  private ScheduleConfig config = ScheduleConfig.defaults().with(Setting.ENABLE_MERGE, "false");
  private Random random = new Random(0);
  private int stores = STORES;

  /** Bytes per second that clients want to write to each of the first regions. */
  private final double[] wanted = new double[REGIONS];

  /** The hot prefix is the range of this first region. */
  private int hotRegion;

  private double hotDemand;

  /** Share of the wanted writes to the hot prefix that the stores took in the last step. */
  private double served;

  private final Map<RegionId, Operator> running = new LinkedHashMap<>();
  private int moves;
  private int splits;
  private int transfers;

  @Seeds(1)
  void tenStoresJoinNinetyUnderEvenLoad(long seed) {
    create(seed, 90, 300e3, store -> Map.of());
    assertThat(stepsUntilRest(120)).isPositive();
    assertBalanced(store -> true);
    assertThat(moves).as("3,000 are needed").isLessThan(3_450);
    assertThat(splits).isZero();
  }

  @Seeds(1)
  void aHotPrefixSpreadsWhereverItGoes(long seed) {
    create(seed, STORES, 50e3, store -> Map.of());
    hotDemand = 6 * CAPACITY;
    for (int place = 0; place < 2; place++) {
      hotRegion = random.nextInt(REGIONS);
      int steps = 0;
      do {
        step();
      } while (served < 1 && ++steps < 60);
      assertThat(served).as("after ten minutes").isEqualTo(1);
      System.out.println("a hot prefix is served after " + steps + " steps");
    }
    stepsUntilRest(120);
    assertThat(served).isEqualTo(1);
    assertThat(splits).as("twice 8 parts are needed").isLessThan(2 * 32);
    assertThat(uneven(store -> true, tally -> (double) tally.bytes())).isLessThan(0.05);
  }

  @Seeds(1)
  void unequalZonesAndDisksAreBalancedAsFarAsTheyAllow(long seed) {
    config = config.with(Setting.LOCATION_LABELS, "zone");
    // The ten new stores are all in one zone.
    create(seed, 90, 300e3, store -> Map.of("zone", "z" + (store > 90 ? 0 : store % 3)));
    IntPredicate full = store -> store == 1 || store == 2;
    for (int store = 1; full.test(store); store++) {
      cluster.store(
          store,
          Map.of("zone", "z" + store),
          StoreDescriptor.State.UP,
          StoreDescriptor.State.UP,
          /* freeGib= */ 290,
          /* stopping= */ false);
    }
    stepsUntilRest(120);
    ClusterView view = cluster.view();
    for (RegionInfo region : cluster.regions()) {
      assertThat(region.descriptor().peers().stream()
              .map(peer -> view.store(peer.store()).orElseThrow().store().labels())
              .distinct()
              .count())
          .isEqualTo(3);
    }
    assertBalanced(store -> store > 90 || store % 3 == 0);
    assertBalanced(store -> store <= 90 && store % 3 == 1 && !full.test(store));
    assertThat(view.store(0).tally().bytes())
        .as("a disk that fills up holds less")
        .isLessThan((long) (0.75 * view.store(3).tally().bytes()));
    assertThat(moves).as("2,500 for the new stores, 300 from the full ones").isLessThan(3_400);
  }

  @Seeds(1)
  void repairsGetFasterWithTheNumberOfStores(long seed) {
    double few = new GrowthSimulation().repairsPerStep(seed, 20);
    double many = repairsPerStep(seed, STORES);
    System.out.printf(
        Locale.ROOT, "repairs per step: %.0f with 20 stores, %.0f with 100%n", few, many);
    assertThat(many / few).as("five times the stores").isGreaterThan(3.5);
  }

  @Seeds(1)
  void growthGetsFasterWithTheNumberOfStores(long seed) {
    double few = new GrowthSimulation().movesPerStep(seed, 20);
    double many = movesPerStep(seed, STORES);
    System.out.printf(
        Locale.ROOT, "moves per step: %.0f with 20 stores, %.0f with 100%n", few, many);
    assertThat(many / few).as("five times the stores").isGreaterThan(3.5);
  }

  /** Loses one store. The leaders of its regions send the new replicas. */
  private double repairsPerStep(long seed, int size) {
    stores = size;
    config =
        config.with(Setting.REPLICA_SCHEDULE_LIMIT, "2").with(Setting.REGION_SCHEDULE_LIMIT, "0");
    create(seed, size, 0, store -> Map.of());
    cluster.change(1, StoreDescriptor.State.UP, StoreDescriptor.State.DOWN);
    cluster.elect();
    double rate = movesPerStep(Operator.Kind.REPLICA, 2);
    for (int steps = 0; cluster.view().store(0).tally().replicas() > 0; steps++) {
      assertThat(steps).as("steps until all are repaired").isLessThan(120);
      step();
    }
    return rate;
  }

  /** A fifth of the stores are new. */
  private double movesPerStep(long seed, int size) {
    stores = size;
    config = config.with(Setting.REGION_SCHEDULE_LIMIT, "4");
    create(seed, size * 4 / 5, 0, store -> Map.of());
    return movesPerStep(Operator.Kind.REGION, 4);
  }

  /** Returns the rate of the first steps, and checks that no store receives too many. */
  private double movesPerStep(Operator.Kind kind, int limit) {
    int steps = 5;
    for (int i = 0; i < steps; i++) {
      step();
      Map<StoreId, Integer> received = new HashMap<>();
      for (Operator operator : running.values()) {
        if (operator.kind() == kind && operator.steps().get(0) instanceof Step.AddLearner add) {
          received.merge(add.store(), 1, Integer::sum);
        }
      }
      assertThat(received.values()).allMatch(count -> count <= limit);
    }
    return (double) moves / steps;
  }

  /** Creates regions of 10 to 90 MiB on the first stores, with rates within a half of the mean. */
  private void create(
      long seed, int used, double meanRate, IntFunction<Map<String, String>> labels) {
    random = new Random(seed);
    for (int store = 1; store <= stores; store++) {
      cluster.store(store, labels.apply(store));
    }
    for (int i = 0; i < stores * REGIONS / STORES; i++) {
      List<Peer> peers = new ArrayList<>();
      // These distances keep the replicas in different zones.
      int store = i;
      for (int j = 0; j < 3; j++) {
        peers.add(Peer.voter(store % used + 1, 10L * i + j + 1));
        store += 1 + 3 * random.nextInt(used / 8);
      }
      cluster.region(
          i + 1,
          key(i * KEYS_PER_REGION),
          key((i + 1) * KEYS_PER_REGION),
          (10L + random.nextInt(80)) << 20,
          peers,
          true);
      wanted[i] = meanRate * (0.5 + random.nextDouble());
    }
  }

  private static Bytes key(long number) {
    return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  private static long number(Bytes key) {
    return ByteBuffer.wrap(key.unsafeArray()).getLong();
  }

  private boolean isHot(RegionInfo region) {
    return hotDemand > 0
        && number(region.descriptor().range().start()) / KEYS_PER_REGION == hotRegion;
  }

  private double demand(RegionInfo region) {
    KeyRange range = region.descriptor().range();
    long start = number(range.start());
    double share = (double) (number(range.end()) - start) / KEYS_PER_REGION;
    return share * (wanted[(int) (start / KEYS_PER_REGION)] + (isHot(region) ? hotDemand : 0));
  }

  private int stepsUntilRest(int max) {
    int quiet = 0;
    for (int steps = 1; steps <= max + STEPS_OF_REST; steps++) {
      quiet = step() == 0 ? quiet + 1 : 0;
      if (quiet == STEPS_OF_REST) {
        System.out.printf(
            Locale.ROOT,
            "at rest after %d steps: %d moves, %d transfers, %d splits%n",
            steps - quiet,
            moves,
            transfers,
            splits);
        return steps - quiet;
      }
    }
    throw new AssertionError("no rest: " + moves + " moves, " + transfers + " transfers");
  }

  /** Returns the number of operators that were started or are still running. */
  private int step() {
    report();
    cluster.busy(new ClusterView.Busy(running, Map.of()));
    for (Operator operator :
        Planner.plan(cluster.view(), config, Planner.rules(List.of()), Set.of())) {
      assertThat(running.put(operator.id(), operator)).isNull();
      if (operator.idsWanted() > 0) {
        moves++;
      } else if (operator.steps().get(0) instanceof Step.Split) {
        splits++;
      } else {
        transfers++;
      }
    }
    int active = running.size();
    for (Operator operator : List.copyOf(running.values())) {
      if (random.nextDouble() < COMPLETED_IN_A_STEP) {
        running.remove(operator.id());
        cluster.execute(operator);
      }
    }
    cluster.advance(10_000_000_000L);
    return active;
  }

  private void report() {
    double[] demands = new double[stores + 1];
    for (RegionInfo region : cluster.regions()) {
      double demand = demand(region);
      region.descriptor().peers().forEach(peer -> demands[(int) peer.store().value()] += demand);
    }
    double[] chance = new double[stores + 1];
    for (int store = 1; store <= stores; store++) {
      chance[store] = 0.85 + 0.3 * random.nextDouble();
      cluster.saturation(store, new Saturation(demands[store] > CAPACITY ? 0.9 : 0, 0, 1));
      cluster.quota(store, STORE_LIMIT, STORE_LIMIT);
    }
    served = 1;
    cluster.loads(region -> {
      double share = 1;
      for (Peer peer : region.descriptor().peers()) {
        share = Math.min(share, CAPACITY / demands[(int) peer.store().value()]);
      }
      double rate = demand(region)
          * share
          * chance[(int) region.leader().orElseThrow().store().value()]
          * (0.9 + 0.2 * random.nextDouble());
      RegionLoad load = region.load().plus(rate, 0, 0, 0);
      if (!isHot(region)) {
        return load;
      }
      served = Math.min(served, share);
      KeyRange range = region.descriptor().range();
      return SimPlacementCluster.withSplitKey(
          load, key((number(range.start()) + number(range.end())) / 2), /* atLimit= */ false);
    });
  }

  private void assertBalanced(IntPredicate stores) {
    double bytes = uneven(stores, tally -> (double) tally.bytes());
    double writes = uneven(stores, StoreView.Tally::writeLoad);
    System.out.printf(
        Locale.ROOT, "uneven: bytes %.1f %%, writes %.1f %%%n", 100 * bytes, 100 * writes);
    assertThat(bytes).as("bytes").isLessThan(0.05);
    assertThat(writes).as("writes").isLessThan(0.05);
  }

  /** Returns the largest distance of one of the stores from their mean, as a share of the mean. */
  private double uneven(IntPredicate stores, ToDoubleFunction<StoreView.Tally> value) {
    DoubleSummaryStatistics all = cluster.view().stores().stream()
        .filter(store -> stores.test((int) store.id().value()))
        .map(StoreView::tally)
        .mapToDouble(value)
        .summaryStatistics();
    return Math.max(all.getMax() / all.getAverage() - 1, 1 - all.getMin() / all.getAverage());
  }
}
