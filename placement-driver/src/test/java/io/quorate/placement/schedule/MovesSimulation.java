package io.quorate.placement.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor.State;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.placement.schedule.OperatorController.Progress;
import io.quorate.proto.RegionHeartbeat;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

/**
 * Drives the schedulers and the operator controller with their default limits. A step of an
 * operator takes a second, and the copies to a store share its bandwidth.
 */
class MovesSimulation {
  private static final long SECOND = 1_000_000_000L;
  private static final long MIB = 1 << 20;

  private final SimPlacementCluster cluster = new SimPlacementCluster();
  private final NewStores newStores = new NewStores();
  private ScheduleConfig config = ScheduleConfig.defaults().with(Setting.ENABLE_MERGE, "false");
  private OperatorController controller = new OperatorController(config);
  private List<KeyRange> scattered = List.of();
  private long bandwidth = 40 * MIB;
  private long nextReplica = 1_000_000;

  private record Download(StoreId store, RegionId region) {}

  private final Map<Download, Long> downloads = new HashMap<>();
  private final List<Operator> started = new ArrayList<>();
  private long sentBytes;
  private int mostDownloads;
  private int seconds;
  private Runnable invariant = () -> {};

  @Seeds(8)
  void largeRegionsGoToANewStoreTwoAtATimeAndNowhereElse(long seed) {
    Random random = new Random(seed);
    create(4, 3, 24, () -> (200 + random.nextInt(600)) * MIB);
    runUntil(() -> seconds == 60);
    MoveBacklog estimate = backlog();
    long sentBefore = sentBytes;

    runUntilRest();

    assertThat(mostDownloads).isEqualTo(2);
    assertThat(sentBytes).isEqualTo(bytes(4)).isGreaterThan(bytes(1) * 8 / 10);
    assertThat(estimate.bytes()).isCloseTo(sentBytes - sentBefore, Percentage.withPercentage(20));
    assertThat(estimate.time().orElseThrow().toSeconds())
        .isCloseTo(seconds - 60, Percentage.withPercentage(25));
    assertThat(backlog()).isEqualTo(MoveBacklog.NONE);
  }

  @Test
  void unevenOldStoresExchangeNothingWhileANewOneLacksItsShare() {
    create(5, 3, 40, () -> 300 * MIB);
    cluster.change(5, State.UP, State.DISCONNECTED);
    runUntil(() -> bytes(4) >= 24 * 300 * MIB);
    cluster.change(5, State.UP, State.UP);
    started.clear();

    runUntilRest();

    assertThat(receivers()).containsOnly(5L);
  }

  @Test
  void noMoreCopiesStartThanAStoreReceives() {
    bandwidth = 2 * MIB;
    create(4, 3, 400, () -> 10 * MIB);
    long estimate = backlog().bytes();

    runUntilRest();

    assertThat(mostDownloads).isEqualTo(4);
    assertThat(estimate)
        .as("more than one round plans")
        .isCloseTo(sentBytes, Percentage.withPercentage(5));
  }

  @Seeds(20)
  void scatteringEndsWithinTwiceTheFewestMoves(long seed) {
    Random random = new Random(seed);
    int stores = 4 + random.nextInt(5);
    int regions = 3 + random.nextInt(30);
    bandwidth = 4 * MIB;
    create(stores, 3, regions, () -> random.nextInt(3) == 0 ? random.nextInt(60) * MIB : 0);
    scattered = List.of(KeyRange.ALL);

    runUntilRest();

    int most = Math.ceilDiv(3 * regions, stores);
    assertThat(cluster.view().stores())
        .allMatch(
            store -> store.tally().replicas() <= most && store.tally().replicas() >= most - 1);
    assertThat(receivers())
        .hasSizeLessThanOrEqualTo(
            2 * Math.max(3 * (regions - most), (stores - 3) * (3 * regions / stores)));
  }

  @Seeds(20)
  void aDrainAndFurtherReplicasEndWithinTwiceTheFewestMoves(long seed) {
    Random random = new Random(seed);
    int regions = 10 + random.nextInt(30);
    create(7, 7, regions, () -> (1 + random.nextInt(200)) * MIB);
    runUntilRest();
    started.clear();
    int held = cluster.view().store(new StoreId(1)).orElseThrow().tally().replicas();

    cluster.change(1, State.DRAINING, State.UP);
    runUntilRest();
    assertThat(receivers()).hasSizeBetween(held, 2 * held);

    started.clear();
    config = config.with(Setting.MAX_REPLICAS, "5");
    runUntilRest();
    assertThat(receivers()).hasSizeBetween(2 * regions, 4 * regions);
  }

  @Test
  void tinyRegionsNeedNoSlot() {
    create(4, 3, 40, () -> MIB);

    step();

    assertThat(receivers()).as("nine tenths of the share at once").hasSizeBetween(27, 30);
  }

  @Test
  void smallRegionsLeaveSaturatedStoresOneAtATime() {
    createSaturated(10 * MIB);

    runUntilRest();

    assertThat(mostDownloads).isEqualTo(1);
  }

  @Test
  void partsOfASplitTakeAllSlotsAlthoughTheirCopiesSaturateTheStores() {
    createSaturated(75 * MIB);

    runUntilRest();

    assertThat(mostDownloads).isEqualTo(4);
  }

  private void createSaturated(long regionBytes) {
    bandwidth = 8 * MIB;
    create(4, 3, 17, () -> regionBytes);
    for (int store = 1; store <= 3; store++) {
      cluster.saturation(store, new Saturation(0, 0.9, 0));
    }
  }

  @Test
  void repairWaitsNeitherForBalanceNorForADrain() {
    create(5, 3, 12, () -> 800 * MIB);
    step();
    cluster.change(1, State.DRAINING, State.UP);
    RegionInfo last = cluster.region(12);
    cluster.put(cluster.after(last, new Step.Remove(last.descriptor().peers().get(2))));
    started.clear();

    step();

    assertThat(started.get(0).why()).isEqualTo("a replica is missing");
  }

  @Test
  void copyToASilentStoreDoesNotBlockItsSender() {
    config = config.with(Setting.MAX_REPLICAS, "1");
    create(3, 1, 12, () -> 800 * MIB);
    step();
    assertThat(receivers()).containsExactly(2L);
    cluster.change(2, State.UP, State.DISCONNECTED);

    runUntil(() -> seconds == 3);

    assertThat(receivers()).containsExactly(2L, 3L);
  }

  @Test
  void movesOutliveTheLeadersOfPd() {
    create(4, 3, 12, () -> 800 * MIB);
    invariant = () -> {
      if (seconds % 7 == 0) {
        controller = new OperatorController(config);
      }
    };

    runUntilRest();

    assertThat(sentBytes).isEqualTo(bytes(4)).isGreaterThanOrEqualTo(8 * 800 * MIB);
  }

  @Test
  void cancelledMoveLosesItsLearner() {
    create(4, 3, 12, () -> 800 * MIB);
    step();
    RegionId moving = started.get(0).id();

    controller.cancel(moving, "by the test", cluster.nowNanos());
    runUntilRest();

    assertThat(started)
        .anyMatch(
            one -> one.id().equals(moving) && one.why().equals("a learner that no operator needs"));
  }

  @Test
  void replacedStoreSendsItsDataToTheNewOne() {
    create(7, 6, 60, () -> 300 * MIB);
    long drained = bytes(1);
    cluster.change(1, State.DRAINING, State.UP);

    runUntilRest();

    assertThat(bytes(1)).isZero();
    assertThat(sentBytes).isLessThanOrEqualTo(drained * 11 / 10);
  }

  @Seeds(4)
  void drainKeepsEveryRegionInThreeZones(long seed) {
    Random random = new Random(seed);
    config = config.with(Setting.LOCATION_LABELS, "zone");
    create(6, 6, 180, () -> 1L << random.nextInt(28));
    invariant = this::assertThreeZones;
    cluster.change(4, State.DRAINING, State.UP);
    runUntil(() -> seconds == 10);
    cluster.change(1, State.UP, State.DISCONNECTED);
    runUntil(() -> seconds == 30);
    cluster.change(1, State.UP, State.UP);

    runUntilRest();

    assertThat(bytes(4)).isZero();
  }

  @Test
  void emptyRegionsMergeInMinutesAndKeepTheirZones() {
    config = config.with(Setting.LOCATION_LABELS, "zone").with(Setting.ENABLE_MERGE, "true");
    create(6, 6, 128, () -> 0);
    invariant = this::assertThreeZones;

    runUntilRest();

    assertThat(cluster.regions()).hasSize(1);
    assertThat(seconds).isLessThan(300);
  }

  private void assertThreeZones() {
    for (RegionInfo region : cluster.regions()) {
      assertThat(region.descriptor().peers().stream()
              .filter(peer -> peer.role() == PeerRole.VOTER)
              .map(peer -> peer.store().value() % 3)
              .distinct()
              .count())
          .isEqualTo(3);
    }
  }

  /** Creates the regions on the first stores. Neighbouring stores are in different zones. */
  private void create(int stores, int used, int regions, LongSupplier size) {
    for (int store = 1; store <= stores; store++) {
      cluster.store(store, Map.of("zone", "z" + store % 3));
    }
    for (int i = 0; i < regions; i++) {
      List<Peer> peers = new ArrayList<>();
      for (int j = 0; j < Math.min(3, used); j++) {
        peers.add(Peer.voter((i + j) % used + 1, 10L * i + j + 1));
      }
      cluster.region(
          i + 1,
          Bytes.utf8("k" + (1000 + i)),
          Bytes.utf8("k" + (1001 + i)),
          size.getAsLong(),
          peers,
          true);
    }
  }

  private long bytes(long store) {
    return cluster.regions().stream()
        .filter(region -> region.descriptor().peerOn(new StoreId(store)).isPresent())
        .mapToLong(RegionInfo::approximateBytes)
        .sum();
  }

  private List<Long> receivers() {
    return started.stream()
        .flatMap(one -> one.copiesFrom(0).stream())
        .map(add -> add.store().value())
        .toList();
  }

  private MoveBacklog backlog() {
    ClusterView view = view();
    return controller
        .copies()
        .total(
            MoveBacklog.waitingBytes(view, config, plan(view.withoutLimits())), cluster.nowNanos());
  }

  private List<Operator> plan(ClusterView view) {
    return Planner.plan(view, config, Planner.rules(scattered), Set.of());
  }

  private ClusterView view() {
    long now = cluster.nowNanos();
    cluster
        .view()
        .stores()
        .forEach(store -> cluster.quota(store.id().value(), controller.quota(store.id(), now)));
    controller
        .copies()
        .onReports((store, region) -> downloads.getOrDefault(new Download(store, region), 0L));
    cluster.busy(controller.busy(now));
    return newStores.lift(cluster.view(), config);
  }

  private void runUntilRest() {
    runUntil(
        () -> controller.running().isEmpty() && plan(view().withoutLimits()).isEmpty());
  }

  private void runUntil(BooleanSupplier done) {
    while (!done.getAsBoolean()) {
      assertThat(seconds).isLessThan(3_000);
      step();
    }
  }

  private void step() {
    long now = cluster.nowNanos();
    ClusterView view = view();
    for (Operator operator : plan(view)) {
      assertThat(controller.admit(operator, operator.region(), () -> nextReplica++, now))
          .isEmpty();
      started.add(operator);
    }
    for (Progress progress : controller.running()) {
      find(progress.operator().id())
          .ifPresent(region -> execute(region, progress.operator().steps().get(progress.step())));
    }
    view.stores().stream().filter(StoreView::isUp).forEach(store -> download(store.id()));
    cluster.advance(SECOND);
    seconds++;
    controller.tick(
        controller.running(),
        this::find,
        store -> false,
        store -> !view.store(store).orElseThrow().isUp(),
        cluster.nowNanos());
    invariant.run();
  }

  private Optional<RegionInfo> find(RegionId id) {
    return cluster.regions().stream()
        .filter(region -> region.descriptor().id().equals(id))
        .findFirst();
  }

  private void execute(RegionInfo region, Step step) {
    if (step.order(region).isEmpty()) {
      return;
    }
    if (step instanceof Step.AddLearner add) {
      downloads.put(new Download(add.store(), region.descriptor().id()), 0L);
    } else if (step instanceof Step.Remove remove) {
      downloads.remove(new Download(remove.peer().store(), region.descriptor().id()));
    }
    report(region, cluster.after(region, step));
  }

  private void download(StoreId store) {
    List<Download> running =
        downloads.keySet().stream().filter(one -> one.store().equals(store)).toList();
    mostDownloads = Math.max(mostDownloads, running.size());
    for (Download download : running) {
      RegionInfo region = find(download.region()).orElseThrow();
      long bytes = Math.min(
          bandwidth / running.size(),
          region.approximateBytes() - downloads.getOrDefault(download, 0L));
      sentBytes += bytes;
      if (downloads.merge(download, bytes, Long::sum) == region.approximateBytes()) {
        downloads.remove(download);
        report(region, region);
      }
    }
  }

  private void report(RegionInfo before, RegionInfo now) {
    RegionHeartbeat.Builder heartbeat = RegionHeartbeat.newBuilder()
        .setRegion(Wire.region(now.descriptor()))
        .setLeader(Wire.peer(now.leader().orElseThrow()))
        .setTerm(now.term())
        .setApproximateBytes(now.approximateBytes());
    now.descriptor().peers().stream()
        .filter(peer ->
            downloads.containsKey(new Download(peer.store(), now.descriptor().id())))
        .forEach(peer -> heartbeat.addPendingReplicas(peer.replica()));
    cluster.put(RegionInfo.of(heartbeat.build(), before, cluster.nowNanos()));
  }
}
