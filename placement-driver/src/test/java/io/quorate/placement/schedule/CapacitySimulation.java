package io.quorate.placement.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.placement.registry.RegionLoad;
import io.quorate.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Drives the real schedulers with stores that each have their own processors, under clients that
 * send as much as the busiest store allows. A request costs its leader one unit of CPU time, and
 * each follower a part of that. Both rise when the region is divided, since batches shrink.
 * Compactions take a part of a store's CPU time now and then.
 */
class CapacitySimulation {
  private static final long KEYS = 1 << 20;
  private static final double BYTES_AT_FULL_RATE = 1e6;
  private static final long STEP_NANOS = 10_000_000_000L;
  private static final int STEPS = 90;
  private static final int STEPS_OF_REST = 30;
  private static final int STEPS_WITH_COMPACTIONS = 45;

  /** Share of a store's CPU time that a compaction takes. */
  private static final double COMPACTION = 0.35;

  /** Factor on a store that holds only one of several regions. */
  private static final double SINGLE_REGION = 1.1;

  /**
   * The costs of one kind of request.
   *
   * @param follower share of the leader's cost
   * @param divided factor on a store whose regions have one leader
   * @param spread factor on a store whose regions have several leaders
   */
  private record Costs(boolean writes, double follower, double divided, double spread) {
    static Costs ofPuts(Random random) {
      return new Costs(true, random.nextDouble(0.6, 0.85), 1.4, random.nextDouble(1.9, 2.4));
    }

    /** The leader alone serves the clients. */
    static Costs ofPutsByTheSdk(Random random) {
      return new Costs(true, random.nextDouble(0.45, 0.55), 1.4, random.nextDouble(1.9, 2.4));
    }

    /** Followers only confirm the leader. */
    static Costs ofGetsByTheSdk(Random random) {
      return new Costs(false, random.nextDouble(0.1, 0.25), 1.1, random.nextDouble(1.5, 1.7));
    }

    /** Every server is also a gateway for a third of the clients. */
    static Costs ofGetsByGateways(Random random) {
      return new Costs(false, random.nextDouble(0.6, 0.85), 1.1, 2);
    }
  }

  private final SimPlacementCluster cluster = new SimPlacementCluster();

  @Seeds(20)
  void threeStoresKeepTheRateOfPuts(long seed) {
    assertThat(rateAtRest(3, Costs.ofPuts(new Random(seed)))).isGreaterThanOrEqualTo(1);
  }

  @Seeds(20)
  void threeStoresKeepTheRateOfGetsByGateways(long seed) {
    assertThat(rateAtRest(3, Costs.ofGetsByGateways(new Random(seed)))).isGreaterThanOrEqualTo(1);
  }

  @Seeds(20)
  void threeStoresShareGetsByTheSdk(long seed) {
    assertThat(rateAtRest(3, Costs.ofGetsByTheSdk(new Random(seed)))).isGreaterThan(1);
  }

  @Seeds(20)
  void fourthStoreDoesNotLowerTheRateOfPuts(long seed) {
    assertThat(rateAtRest(4, Costs.ofPuts(new Random(seed)))).isGreaterThanOrEqualTo(1);
  }

  @Seeds(20)
  void sixStoresSharePuts(long seed) {
    assertThat(rateAtRest(6, Costs.ofPuts(new Random(seed)))).isGreaterThan(1.25);
  }

  @Seeds(20)
  void compactionsDoNotMakeThreeStoresDividePuts(long seed) {
    Random random = new Random(seed);
    assertThat(rateAtRest(3, Costs.ofPutsByTheSdk(random), compactions(random)))
        .isGreaterThanOrEqualTo(1);
  }

  @Seeds(20)
  void compactionsDoNotMakeSixStoresDivideTwoSeparateGroups(long seed) {
    Random random = new Random(seed);
    assertThat(rateAtRest(6, Costs.ofPutsByTheSdk(random), compactions(random))).isGreaterThan(1.7);
  }

  private static DoubleSupplier compactions(Random random) {
    return () -> random.nextInt(5) == 0 ? COMPACTION : 0;
  }

  private double rateAtRest(int stores, Costs costs) {
    return rateAtRest(stores, costs, () -> 0);
  }

  /**
   * Begins with one region. Returns the rate after all operators, as a multiple of the first.
   *
   * @param background share of a store's CPU time that other work takes in a step
   */
  private double rateAtRest(int stores, Costs costs, DoubleSupplier background) {
    IntStream.rangeClosed(1, stores).forEach(store -> cluster.store(store, Map.of()));
    List<Peer> peers = List.of(Peer.voter(1, 11), Peer.voter(2, 12), Peer.voter(3, 13));
    cluster.region(1, key(0), key(KEYS), 5 << 20, peers, true);
    double rate = 0;
    Set<RegionId> justChanged = new HashSet<>();
    for (int step = 0; step < STEPS; step++) {
      rate = report(stores, costs, step < STEPS_WITH_COMPACTIONS ? background : () -> 0);
      List<Operator> planned = Planner.plan(
          cluster.view(), ScheduleConfig.defaults(), Planner.rules(List.of()), Set.of());
      if (step >= STEPS - STEPS_OF_REST) {
        assertThat(planned).as("at rest").isEmpty();
      }
      assertThat(planned)
          .filteredOn(operator -> operator.steps().get(0) instanceof Step.Split)
          .extracting(Operator::id)
          .as("splits before the last change has shown in the stores' use")
          .noneMatch(justChanged::contains);
      justChanged.clear();
      planned.forEach(operator -> justChanged.add(operator.id()));
      planned.forEach(cluster::execute);
      cluster.loads(region -> justChanged.contains(region.descriptor().id())
          ? afterChange(region.load())
          : region.load());
      cluster.advance(STEP_NANOS);
    }
    return rate;
  }

  /** Returns the load as PD keeps it when the region reports another leader or epoch. */
  private static RegionLoad afterChange(RegionLoad load) {
    return new RegionLoad(
        load.writtenBytes(),
        load.readBytes(),
        load.samples(),
        load.writtenKeys(),
        load.readKeys(),
        List.of(),
        load.mean(),
        load.splitKey(),
        load.atLimit());
  }

  private double report(int stores, Costs costs, DoubleSupplier background) {
    double[] taken = DoubleStream.generate(background).limit(stores).toArray();
    double[] cost = IntStream.rangeClosed(1, stores)
        .mapToDouble(store -> cost(store, costs))
        .toArray();
    double rate = IntStream.range(0, stores)
        .mapToDouble(i -> (1 - taken[i]) / cost[i])
        .min()
        .orElseThrow();
    for (int store = 1; store <= stores; store++) {
      double use = taken[store - 1] + rate * cost[store - 1];
      cluster.saturation(store, new Saturation(0, Math.max(0, (use - 0.8) / 0.2), 0, use));
    }
    cluster.loads(region -> {
      double bytes = rate * BYTES_AT_FULL_RATE * share(region);
      KeyRange range = region.descriptor().range();
      return SimPlacementCluster.withSplitKey(
          region.load().plus(costs.writes() ? bytes : 0, costs.writes() ? 0 : bytes, 0, 0),
          key((number(range.start()) + number(range.end())) / 2),
          /* atLimit= */ false);
    });
    return rate;
  }

  /** Returns the store's CPU time for one request of the whole cluster. */
  private double cost(int store, Costs costs) {
    StoreId id = new StoreId(store);
    List<RegionInfo> held = cluster.regions().stream()
        .filter(region -> region.descriptor().peerOn(id).isPresent())
        .toList();
    double work = held.stream()
        .mapToDouble(region -> share(region) * (leader(region).equals(id) ? 1 : costs.follower()))
        .sum();
    if (cluster.regions().size() == 1) {
      return work;
    }
    if (held.size() == 1) {
      return work * SINGLE_REGION;
    }
    long leaders = held.stream().map(CapacitySimulation::leader).distinct().count();
    return work * (leaders > 1 ? costs.spread() : costs.divided());
  }

  private static StoreId leader(RegionInfo region) {
    return region.leader().orElseThrow().store();
  }

  private static double share(RegionInfo region) {
    KeyRange range = region.descriptor().range();
    return (double) (number(range.end()) - number(range.start())) / KEYS;
  }

  private static Bytes key(long number) {
    return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  private static long number(Bytes key) {
    return ByteBuffer.wrap(key.unsafeArray()).getLong();
  }
}
