package io.quorate.placement.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthTracker;
import io.quorate.health.RegionChanges;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.cluster.BootstrapPlan;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.InitCluster;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.cluster.RegisterStore;
import io.quorate.placement.cluster.UpdateRegions;
import io.quorate.placement.metrics.PlacementMetrics;
import io.quorate.proto.Envelope;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RegionHeartbeat;
import io.quorate.proto.Replication;
import io.quorate.proto.ServerMember;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares the health that PD updates from changes with an evaluation of all regions. */
class HealthChangesTest {
  private static final int STORES = 5;
  private static final int REGIONS = 8;

  private ClusterImage image = ClusterImage.EMPTY;
  private long now;
  private long term = 1;
  private long lastId = 1_000;
  private Random random = new Random(0);
  private final RegistryHost registry = new RegistryHost(
      () -> image,
      PlacementError::getDefaultInstance,
      () -> now,
      () -> RegistryLimits.defaults()
          .withLiveness(new LivenessLimits(Duration.ofSeconds(10), Duration.ofSeconds(60))),
      new PlacementMetrics(new SimpleMeterRegistry()));
  private final SimSink<HeartbeatResponse> sink = new SimSink<>();

  /** In key order. */
  private final List<RegionHeartbeat.Builder> regions = new ArrayList<>();

  private final Set<RegionId> unreported = new HashSet<>();
  private final Set<Long> silent = new HashSet<>();
  private final Map<Long, StoreStats> stats = new HashMap<>();
  private final Map<Long, ServerMember.Role> roles = new HashMap<>();
  private final Set<Long> draining = new HashSet<>();
  private final Replication.Builder replication = Replication.newBuilder().setMaxReplicas(3);

  @Seeds(20)
  void changesGiveTheSameReportsAsAllRegions(long seed) {
    random = new Random(seed);
    create();
    HealthTracker tracker = new HealthTracker();
    Optional<ClusterHealth> before = Optional.empty();
    int partial = 0;
    for (int step = 0; step < 150; step++) {
      changeARegion();
      if (random.nextInt(8) == 0) {
        changeTheCluster();
      }
      now += Duration.ofMillis(random.nextInt(4_000)).toNanos();
      sendHeartbeats();
      ListStoresResponse cluster = listing();
      ClusterHealth all = new ClusterHealth(cluster, registry.regionStates().orElseThrow());
      RegionChanges changes = registry.takeRegionChanges().orElseThrow();
      partial += changes.complete() ? 0 : 1;

      assertThat(tracker.update(cluster, changes, tracker.leaderless(), term))
          .as("step %d", step)
          .isEqualTo(all.reports(before, term));
      before = Optional.of(all);
    }
    assertThat(partial).isGreaterThan(100);
  }

  @Test
  void regionsThatReportNothingNewAreNotEvaluated() {
    create();
    sendHeartbeats();
    assertThat(registry.takeRegionChanges().orElseThrow().regions()).hasSize(REGIONS);
    for (int second = 0; second < 100; second++) {
      now += Duration.ofSeconds(1).toNanos();
      sendHeartbeats();
      assertThat(registry.takeRegionChanges())
          .contains(new RegionChanges(/* complete= */ false, List.of(), List.of()));
    }
  }

  private void replay(PlacementRecord record) {
    image = image.with(record).image();
    registry.onImage();
  }

  private void create() {
    replay(new InitCluster(17, 1));
    for (int store = 1; store <= STORES; store++) {
      replay(new RegisterStore(new StoreDescriptor(
          StoreId.NONE,
          100 + store,
          "h" + store + ":1",
          "h" + store + ":2",
          Map.of("zone", "z" + store % 3),
          StoreDescriptor.State.UP)));
    }
    registry.onLeading(term);
    List<Bytes> keys =
        IntStream.range(1, REGIONS).mapToObj(i -> Bytes.utf8("k" + i)).toList();
    replay(BootstrapPlan.plan(keys, List.copyOf(image.stores().keySet()), 3, 0));
    image.founding().forEach(first -> regions.add(led(first.descriptor(), 1)));
  }

  private RegionHeartbeat.Builder led(RegionDescriptor region, long regionTerm) {
    return RegionHeartbeat.newBuilder()
        .setRegion(Wire.region(region))
        .setLeader(Wire.peer(any(region.peers())))
        .setTerm(regionTerm);
  }

  private <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  private void changeARegion() {
    int at = random.nextInt(regions.size());
    RegionHeartbeat.Builder report = regions.get(at);
    RegionDescriptor region = Wire.region(report.getRegion());
    switch (random.nextInt(12)) {
      case 0 -> report.addDownReplicas(any(region.peers()).replica());
      case 1 -> report.addPendingReplicas(any(region.peers()).replica());
      case 2 -> changeMembers(at, region);
      case 3 -> split(at, region);
      case 4 -> merge(at, region);
      case 5 -> unreported.add(region.id());
      case 6 -> {
        unreported.add(region.id());
        registry.onHeartbeat(
            sink,
            heartbeat(report.getLeader().getStoreId())
                .addLostRegions(region.id().value())
                .build());
      }
      case 7 -> report.clearDownReplicas().clearPendingReplicas();
      default -> {
        unreported.remove(region.id());
        regions.set(at, led(region, report.getTerm() + 1));
      }
    }
  }

  private void changeMembers(int at, RegionDescriptor region) {
    StoreId store = new StoreId(1 + random.nextInt(STORES));
    List<Peer> peers = new ArrayList<>(region.peers());
    if (peers.size() == 1 || !peers.removeIf(peer -> peer.store().equals(store))) {
      if (region.peerOn(store).isEmpty()) {
        peers.add(new Peer(store, ++lastId, any(List.of(PeerRole.VOTER, PeerRole.LEARNER))));
      }
    }
    RegionEpoch epoch = new RegionEpoch(region.epoch().version(), region.epoch().membership() + 1);
    replace(at, new RegionDescriptor(region.id(), region.range(), epoch, peers));
  }

  private void split(int at, RegionDescriptor region) {
    Bytes key = region.range().start().concat(Bytes.utf8("5"));
    if (region.range().contains(key)) {
      RegionEpoch epoch = new RegionEpoch(++lastId, region.epoch().membership());
      RegionDescriptor right = new RegionDescriptor(
          new RegionId(++lastId), KeyRange.of(key, region.range().end()), epoch, region.peers());
      replace(
          at,
          new RegionDescriptor(
              region.id(), KeyRange.of(region.range().start(), key), epoch, region.peers()));
      regions.add(at + 1, led(right, 1));
    }
  }

  private void merge(int at, RegionDescriptor region) {
    if (at + 1 < regions.size()) {
      Bytes end = Wire.region(regions.remove(at + 1).getRegion()).range().end();
      RegionEpoch epoch = new RegionEpoch(++lastId, region.epoch().membership());
      replace(
          at,
          new RegionDescriptor(
              region.id(), KeyRange.of(region.range().start(), end), epoch, region.peers()));
    }
  }

  /** Sometimes the log has the descriptor before a heartbeat reports it. */
  private void replace(int at, RegionDescriptor region) {
    regions.set(at, led(region, regions.get(at).getTerm() + 1));
    if (random.nextInt(4) == 0) {
      replay(new UpdateRegions(List.of(region)));
    }
  }

  private void changeTheCluster() {
    long store = 1L + random.nextInt(STORES);
    StoreStats.Builder report = StoreStats.newBuilder();
    switch (random.nextInt(12)) {
      case 0 -> silent.add(store);
      case 1 -> stats.put(store, report.setOutOfSpace(true).build());
      case 2 -> stats.put(store, report.setStarting(true).build());
      case 3 -> stats.put(store, report.setStopping(true).build());
      case 4 ->
        roles.put(store, any(List.of(ServerMember.Role.LEARNER, ServerMember.Role.REPLACED)));
      case 5 -> draining.add(store);
      case 6 -> replication.setMaxReplicas(1 + random.nextInt(4));
      case 7 -> replication.clearIsolationLabels().addIsolationLabels(any(List.of("zone", "host")));
      case 8 -> {
        registry.onLeadershipLost(term);
        registry.onLeading(++term);
      }
      default -> {
        silent.clear();
        stats.remove(store);
        roles.remove(store);
        draining.remove(store);
      }
    }
  }

  private HeartbeatRequest.Builder heartbeat(long store) {
    return HeartbeatRequest.newBuilder()
        .setEnvelope(Envelope.newBuilder().setFromStore(store))
        .setStore(stats.getOrDefault(store, StoreStats.getDefaultInstance()));
  }

  private void sendHeartbeats() {
    for (long store = 1; store <= STORES; store++) {
      HeartbeatRequest.Builder heartbeat = heartbeat(store);
      for (RegionHeartbeat.Builder region : regions) {
        if (region.getLeader().getStoreId() == store
            && !unreported.contains(new RegionId(region.getRegion().getRegionId()))) {
          heartbeat.addRegions(region);
        }
      }
      if (!silent.contains(store)) {
        registry.onHeartbeat(sink, heartbeat.build());
      }
    }
  }

  private ListStoresResponse listing() {
    ListStoresResponse.Builder cluster = ListStoresResponse.newBuilder()
        .addAllStores(registry.stores().orElseThrow())
        .setReplication(replication);
    draining.forEach(store -> cluster
        .getStoresBuilder((int) (store - 1))
        .getStoreBuilder()
        .setState(StoreState.DRAINING));
    roles.forEach((store, role) -> cluster.addServers(
        ServerMember.newBuilder().setMemberId(store).setStoreId(store).setRole(role)));
    return cluster.build();
  }
}
