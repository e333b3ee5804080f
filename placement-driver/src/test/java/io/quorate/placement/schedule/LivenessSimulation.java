package io.quorate.placement.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor.State;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.proto.PlacementCommand;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Executes PD's commands during splits, merges, moves, drains and changes of max-replicas. Every
 * membership must survive every tolerated failure. At a seeded second one of them happens for good,
 * and PD must come to rest without it. A joint change needs the majorities before and after it, so
 * it survives what both survive.
 */
class LivenessSimulation {
  private static final long SECOND = 1_000_000_000L;
  private static final int REGIONS = 12;
  private static final int REST_SECONDS_MAX = 600;

  private final SimPlacementCluster cluster = new SimPlacementCluster();
  private ScheduleConfig config = ScheduleConfig.defaults()
      .with(Setting.SPLIT_MERGE_INTERVAL, "20s")
      .with(Setting.STORE_LIMIT_ADD_PEER, "600")
      .with(Setting.STORE_LIMIT_REMOVE_PEER, "600");
  private OperatorController controller = new OperatorController(config);
  private final Set<Long> failed = new HashSet<>();
  private List<Set<Long>> tolerated = List.of();
  private Random random = new Random(0);
  private long nextReplica = 2_000_000;
  private int stores;
  private boolean zoned;

  @Seeds(50)
  void threeStoresLoseOne(long seed) {
    create(seed, 3, 3);
    tolerated = setsOf(1);
    run(this::disturb);
  }

  @Seeds(50)
  void fiveStoresLoseOne(long seed) {
    create(seed, 5, 3);
    tolerated = setsOf(1);
    run(this::disturbAndResize);
  }

  @Seeds(50)
  void fiveStoresLoseTwoBeforeMaxReplicasIsLowered(long seed) {
    create(seed, 5, 5);
    tolerated = setsOf(2);
    disturbUntilFailure(this::disturb);

    setReplicas(3);
    runUntilRest();

    assertThat(cluster.regions()).allMatch(region -> voters(region).equals(living()));
  }

  @Seeds(100)
  void threeZonesLoseOne(long seed) {
    zoned = true;
    config = config.with(Setting.LOCATION_LABELS, "zone");
    create(seed, 9, seed % 2 == 0 ? 3 : 5);
    tolerated = LongStream.range(0, 3)
        .mapToObj(
            zone -> all().stream().filter(store -> store % 3 == zone).collect(Collectors.toSet()))
        .toList();
    if (random.nextBoolean()) {
      cluster.change(1 + random.nextInt(stores), State.DRAINING, State.UP);
    }
    run(this::disturbAndResize);
  }

  private void run(Runnable disturbance) {
    disturbUntilFailure(disturbance);
    for (int second = 0; second < 30; second++) {
      step();
    }
    failed.forEach(store -> setLiveness(store, State.DOWN));
    runUntilRest();

    long usable = cluster.view().stores().stream()
        .filter(store -> store.isUp() && store.isMeantToServe())
        .count();
    if (usable >= config.count(Setting.MAX_REPLICAS)) {
      assertThat(cluster.regions())
          .allSatisfy(region -> assertThat(voters(region))
              .hasSize(config.count(Setting.MAX_REPLICAS))
              .doesNotContainAnyElementsOf(failed));
    }
  }

  /** The regions begin on the first stores. Neighbouring stores are in different zones. */
  private void create(long seed, int count, int replicas) {
    random = new Random(seed);
    stores = count;
    setReplicas(replicas);
    all()
        .forEach(store -> cluster.store(store, zoned ? Map.of("zone", "z" + store % 3) : Map.of()));
    for (int i = 0; i < REGIONS; i++) {
      int first = random.nextInt(Math.min(2, stores - replicas) + 1);
      List<Peer> peers = new ArrayList<>();
      for (int j = 0; j < replicas; j++) {
        peers.add(Peer.voter(first + (i + j) % replicas + 1, 10L * i + j + 1));
      }
      cluster.region(
          i + 1,
          Bytes.utf8("k" + (10 + i)),
          Bytes.utf8("k" + (11 + i)),
          1L << (18 + random.nextInt(10)),
          peers,
          true);
    }
  }

  private void disturbUntilFailure(Runnable disturbance) {
    for (int left = 1 + random.nextInt(120); left > 0; left--) {
      disturbance.run();
      step();
    }
    failed.addAll(any(tolerated));
    tolerated = List.of(failed);
    failed.forEach(store -> setLiveness(store, State.DISCONNECTED));
  }

  private void disturbAndResize() {
    if (random.nextInt(30) == 0) {
      setReplicas(config.count(Setting.MAX_REPLICAS) == 3 ? 5 : 3);
    }
    disturb();
  }

  private void disturb() {
    RegionInfo region = any(List.copyOf(cluster.regions()));
    switch (random.nextInt(12)) {
      case 0 -> controller = new OperatorController(config);
      case 1 ->
        request(AdminOperators.split(
            region, List.of(region.descriptor().range().start().concat(Bytes.utf8("0")))));
      case 2, 3, 4 -> {
        long from = any(voters(region).stream().sorted().toList());
        long to =
            any(all().stream().filter(store -> !zoned || store % 3 == from % 3).toList());
        request(AdminOperators.move(cluster.view(), region, new StoreId(from), new StoreId(to)));
      }
      default -> {}
    }
  }

  private void request(AdminOperators.Order order) {
    order.operator().ifPresent(this::admit);
  }

  private void admit(Operator operator) {
    controller.admit(operator, operator.region(), () -> nextReplica++, cluster.nowNanos());
  }

  private void setReplicas(int replicas) {
    config = config.with(Setting.MAX_REPLICAS, Integer.toString(replicas));
  }

  private void setLiveness(long store, State liveness) {
    cluster.change(store, store(new StoreId(store)).store().state(), liveness);
  }

  private void runUntilRest() {
    // PD plans nothing for a region whose leader has failed, but that is no rest.
    elect();
    int seconds = 0;
    while (!plan().isEmpty() || !controller.running().isEmpty() || isResting()) {
      assertThat(seconds++)
          .as(() -> "at rest after " + controller.ended(6))
          .isLessThan(REST_SECONDS_MAX);
      step();
    }
  }

  private boolean isResting() {
    return !controller.busy(cluster.nowNanos()).resting().isEmpty();
  }

  private List<Operator> plan() {
    cluster.busy(controller.busy(cluster.nowNanos()));
    return Planner.plan(cluster.view(), config, Planner.rules(List.of()), Set.of());
  }

  private void step() {
    elect();
    plan().forEach(this::admit);
    ClusterView view = cluster.view();
    cluster.advance(SECOND);
    controller
        .tick(
            controller.running(),
            this::find,
            store -> view.store(store).orElseThrow().isGivenUp(),
            store -> !view.store(store).orElseThrow().isUp(),
            cluster.nowNanos())
        .forEach(dispatch -> execute(dispatch.order()));
  }

  /** Replaces failed leaders, and lets the leaders report their failed replicas. */
  private void elect() {
    for (RegionInfo region : List.copyOf(cluster.regions())) {
      StoreId leader = region.leader().orElseThrow().store();
      if (failed.contains(leader.value())) {
        long next =
            any(living().stream().filter(voters(region)::contains).sorted().toList());
        cluster.put(cluster.after(region, new Step.TransferLeader(leader, new StoreId(next))));
      }
      Map<Long, Long> down = region.descriptor().peers().stream()
          .filter(peer -> failed.contains(peer.store().value()))
          .collect(Collectors.toMap(Peer::replica, peer -> cluster.nowNanos()));
      cluster.health(
          region.descriptor().id().value(), down, Set.of(), region.health().rangeSince());
    }
  }

  /** Acts as the region's leader. */
  private void execute(PlacementCommand order) {
    switch (order.getKindCase()) {
      case CHANGE_PEER -> change(order.getChangePeer());
      case TRANSFER_LEADER -> {
        StoreId to = Wire.peer(order.getTransferLeader().getTo()).store();
        if (!failed.contains(to.value())) {
          apply(order.getTransferLeader().getRegionId(), new Step.TransferLeader(to, to));
        }
      }
      case SPLIT -> {
        long region = order.getSplit().getRegionId();
        Operator operator =
            controller.running(new RegionId(region)).orElseThrow().operator();
        apply(region, operator.steps().get(0));
      }
      case MERGE ->
        apply(
            order.getMerge().getRegionId(),
            new Step.Merge(Wire.region(order.getMerge().getRight())));
      default -> throw new AssertionError(order.toString());
    }
  }

  private void apply(long region, Step step) {
    find(new RegionId(region)).ifPresent(found -> cluster.put(cluster.after(found, step)));
  }

  private void change(PlacementCommand.ChangePeer order) {
    Peer peer = Wire.peer(order.getPeer());
    List<Step> steps = new ArrayList<>();
    steps.add(
        switch (order.getChange()) {
          case ADD_LEARNER -> new Step.AddLearner(peer.store(), peer.replica());
          case PROMOTE -> new Step.Promote(peer.store());
          default -> new Step.Remove(peer);
        });
    order
        .getAlsoPromotedList()
        .forEach(also -> steps.add(new Step.Promote(Wire.peer(also).store())));
    order.getAlsoRemovedList().forEach(also -> steps.add(new Step.Remove(Wire.peer(also))));
    RegionInfo before = find(new RegionId(order.getRegionId())).orElse(null);
    if (before == null) {
      return;
    }
    RegionInfo after = before;
    for (Step step : steps) {
      after = cluster.after(after, step);
    }
    Set<Long> voters = voters(after);
    assertThat(voters).contains(before.leader().orElseThrow().store().value());
    if (!survives(voters, failed)) {
      // PD may have planned it before the failure. It must find another way.
      return;
    }
    for (Set<Long> failure : tolerated) {
      assertThat(survives(voters, failure))
          .as("%s after %s survives %s", before.descriptor().peers(), steps, failure)
          .isTrue();
    }
    cluster.put(after);
  }

  private static boolean survives(Set<Long> voters, Set<Long> failure) {
    return 2 * voters.stream().filter(failure::contains).count() < voters.size();
  }

  private static Set<Long> voters(RegionInfo region) {
    return region.descriptor().peers().stream()
        .filter(peer -> peer.role() == PeerRole.VOTER)
        .map(peer -> peer.store().value())
        .collect(Collectors.toSet());
  }

  /** Returns all sets of one store, or of two. */
  private List<Set<Long>> setsOf(int size) {
    return all().stream()
        .flatMap(one -> all().stream()
            .filter(other -> size == 1 ? other.equals(one) : other > one)
            .map(other -> Set.copyOf(List.of(one, other))))
        .toList();
  }

  private List<Long> all() {
    return LongStream.rangeClosed(1, stores).boxed().toList();
  }

  private Set<Long> living() {
    return all().stream().filter(store -> !failed.contains(store)).collect(Collectors.toSet());
  }

  private StoreView store(StoreId id) {
    return cluster.view().store(id).orElseThrow();
  }

  private Optional<RegionInfo> find(RegionId id) {
    return cluster.regions().stream()
        .filter(region -> region.descriptor().id().equals(id))
        .findFirst();
  }

  private <T> T any(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }
}
