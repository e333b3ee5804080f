package io.quorate.placement.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.proto.AskSplitRequest;
import io.quorate.proto.AskSplitResponse;
import io.quorate.proto.ChangeStoreRequest;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.ListOperatorsRequest;
import io.quorate.proto.ListSchedulersRequest;
import io.quorate.proto.MergeRegionsRequest;
import io.quorate.proto.MovePeerRequest;
import io.quorate.proto.OperatorStatus;
import io.quorate.proto.OperatorsResponse;
import io.quorate.proto.PauseSchedulerRequest;
import io.quorate.proto.Peer;
import io.quorate.proto.PeerRole;
import io.quorate.proto.PlacementAdminGrpc;
import io.quorate.proto.PlacementCommand;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RegionDescriptor;
import io.quorate.proto.RegionEpoch;
import io.quorate.proto.RegionHeartbeat;
import io.quorate.proto.SplitRegionsRequest;
import io.quorate.proto.StoreStats;
import io.quorate.proto.WhyRegionRequest;
import io.quorate.proto.WhyStoreRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a real PD with simulated stores that only send messages. Checks requests of administrators
 * and the resulting commands in heartbeat responses.
 */
class AdminIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir
  private Path dir;

  private PlacementNode node;
  private PlacementCaller caller;
  private ManagedChannel channel;
  private PlacementAdminGrpc.PlacementAdminBlockingStub admin;
  private final BlockingQueue<HeartbeatResponse> responses = new LinkedBlockingQueue<>();
  private StreamObserver<HeartbeatRequest> leaderLine;

  @BeforeEach
  void start() throws Exception {
    ScheduleConfig quick = ScheduleConfig.defaults()
        .with(Map.of(
            "patrol-region-interval", "20ms",
            "max-schedule-interval", "50ms",
            "operator-resend-interval", "100ms",
            "stale-replica-age", "0ms",
            "max-store-down-time", "60s"));
    node = PlacementNode.start(
        PlacementConfig.defaults(dir.resolve("pd"))
            .withListen("127.0.0.1:0")
            .withSchedules(quick)
            .withBootstrap(3, List.of(), 3),
        new SimpleMeterRegistry());
    await().atMost(TIMEOUT).until(() -> node.isLeading() && node.image().isFounded());
    caller = new PlacementCaller(node.address(), node.image().clusterId());
    channel = NettyChannelBuilder.forTarget(node.address()).usePlaintext().build();
    admin = PlacementAdminGrpc.newBlockingStub(channel);
    for (int i = 1; i <= 3; i++) {
      caller.join(0, 100 + i, "h" + i);
      caller.heartbeat(i, 100 + i, List.of());
    }
    await().atMost(TIMEOUT).until(() -> node.image().isBootstrapped());
    caller.join(0, 104, "h4");
    caller.heartbeat(4, 104, List.of());
    leaderLine = caller.streams().heartbeat(PlacementCaller.into(responses));
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    caller.close();
    node.close();
  }

  private RegionDescriptor region() {
    return io.quorate.model.Wire.region(
        node.image().regions().values().iterator().next());
  }

  private static RegionDescriptor with(RegionDescriptor before, List<Peer> peers) {
    return before.toBuilder()
        .clearPeers()
        .addAllPeers(peers)
        .setEpoch(RegionEpoch.newBuilder()
            .setVersion(before.getEpoch().getVersion())
            .setMembership(before.getEpoch().getMembership() + 1))
        .build();
  }

  /** Sends a heartbeat of the leader on store 1 for its region. */
  private void report(RegionDescriptor region) {
    report(region, 1 << 20);
  }

  private void report(RegionDescriptor region, long bytes) {
    leaderLine.onNext(HeartbeatRequest.newBuilder()
        .setEnvelope(caller.envelope().toBuilder().setFromStore(1).setFromIncarnation(101))
        .setStore(StoreStats.newBuilder().setRegionCount(1).setLeaderCount(1))
        .addRegions(RegionHeartbeat.newBuilder()
            .setRegion(region)
            .setLeader(region.getPeersList().stream()
                .filter(peer -> peer.getStoreId() == 1)
                .findFirst()
                .orElseThrow())
            .setTerm(5)
            .setApproximateBytes(bytes))
        .build());
  }

  private PlacementCommand order(Predicate<PlacementCommand> wanted) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() < deadline) {
      HeartbeatResponse response = responses.poll(1, TimeUnit.SECONDS);
      if (response != null) {
        assertThat(response.getError().getCode()).isEqualTo(PlacementError.Code.OK);
        for (PlacementCommand order : response.getOrdersList()) {
          if (wanted.test(order)) {
            return order;
          }
        }
      }
    }
    throw new AssertionError("no such order came");
  }

  private PlacementCommand.ChangePeer change(PlacementCommand.ChangePeer.Change change)
      throws InterruptedException {
    return order(order -> order.hasChangePeer() && order.getChangePeer().getChange() == change)
        .getChangePeer();
  }

  @Test
  void aReplicaIsMovedAStoreDrainedAndItsLeftoversDestroyed() throws Exception {
    RegionDescriptor first = region();
    heartbeatHolding(3, 103, first.getRegionId(), first.getPeers(2).getReplicaId());
    report(first);
    MovePeerRequest impossible = MovePeerRequest.newBuilder()
        .setEnvelope(caller.envelope())
        .setRegionId(first.getRegionId())
        .setFromStore(4)
        .setToStore(3)
        .build();
    // The request can overtake the heartbeat, which uses another connection.
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(admin.movePeer(impossible).getError().getMessage())
            .contains("has no replica on store 4"));

    // Drain store 3: its replica moves to store 4, the only possible target.
    assertThat(change(3, ChangeStoreRequest.Change.DRAIN)).isEqualTo(PlacementError.Code.OK);
    Peer learner = change(PlacementCommand.ChangePeer.Change.ADD_LEARNER).getPeer();
    assertThat(learner.getStoreId()).isEqualTo(4);
    assertThat(learner.getReplicaId()).isGreaterThan(node.image().lastId() - 1_000);
    assertThat(admin
            .whyRegion(WhyRegionRequest.newBuilder()
                .setEnvelope(caller.envelope())
                .setRegionId(first.getRegionId())
                .build())
            .getLinesList())
        .singleElement()
        .asString()
        .contains("in progress", "draining store");

    List<Peer> old = first.getPeersList();
    RegionDescriptor caughtUp = with(first, List.of(old.get(0), old.get(1), old.get(2), learner));
    report(caughtUp);
    Peer promoted = change(PlacementCommand.ChangePeer.Change.PROMOTE).getPeer();
    assertThat(promoted.getRole()).isEqualTo(PeerRole.VOTER);
    RegionDescriptor voting = with(caughtUp, List.of(old.get(0), old.get(1), old.get(2), promoted));
    report(voting);
    Peer leaving = change(PlacementCommand.ChangePeer.Change.REMOVE).getPeer();
    assertThat(leaving.getStoreId()).isEqualTo(3);
    report(with(voting, List.of(old.get(0), old.get(1), promoted)));
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(admin
                .listOperators(ListOperatorsRequest.newBuilder()
                    .setEnvelope(caller.envelope())
                    .setEndedMax(10)
                    .build())
                .getOperatorsList())
            .singleElement()
            .satisfies(operator -> {
              assertThat(operator.getState()).isEqualTo(OperatorStatus.State.SUCCESS);
              assertThat(operator.getPlannedBy()).isEqualTo("replica-checker");
            }));

    // Store 3 was disconnected and still has its replica. It receives the command to delete it, and
    // counts as not empty until then.
    HeartbeatResponse response =
        heartbeatHolding(3, 103, first.getRegionId(), leaving.getReplicaId());
    assertThat(response.getOrdersList())
        .anySatisfy(order ->
            assertThat(order.getDestroy().getReplicaId()).isEqualTo(leaving.getReplicaId()));
    assertThat(state(3)).isEqualTo(StoreDescriptor.State.DRAINING);
    assertThat(admin
            .whyStore(WhyStoreRequest.newBuilder()
                .setEnvelope(caller.envelope())
                .setStoreId(3)
                .build())
            .getLinesList())
        .anyMatch(line -> line.contains("0 replicas remain; the store reports 1"));
    caller.heartbeat(3, 103, List.of());
    await().atMost(TIMEOUT).until(() -> state(3) == StoreDescriptor.State.RETIRED);
    assertThat(caller.heartbeat(3, 103, List.of()).getError().getMessage()).contains("is retired");
    assertThat(caller.heartbeat(3, 103, List.of()).getError().getRetired()).isTrue();
  }

  /** A new leader has no ids for replicas yet. */
  @Test
  void theFirstMoveOfATermNeedsNoRetry() throws Exception {
    report(region());
    MovePeerRequest.Builder move = MovePeerRequest.newBuilder()
        .setEnvelope(caller.envelope())
        .setRegionId(region().getRegionId());
    MovePeerRequest impossible = move.setFromStore(4).setToStore(3).build();
    // This refusal shows that the heartbeat has arrived.
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(admin.movePeer(impossible).getError().getMessage())
            .contains("has no replica on store 4"));

    OperatorsResponse response =
        admin.movePeer(move.setFromStore(3).setToStore(4).build());

    assertThat(response.getError().getMessage()).isEmpty();
    assertThat(response.getOperatorsList()).hasSize(1);
    Peer learner = change(PlacementCommand.ChangePeer.Change.ADD_LEARNER).getPeer();
    assertThat(learner.getStoreId()).isEqualTo(4);
  }

  /** Otherwise the removal of a dead server would wait for the timeout of the move. */
  @Test
  void aDrainCancelsTheMovesToItsStore() throws Exception {
    RegionDescriptor first = region();
    report(first);
    MovePeerRequest move = MovePeerRequest.newBuilder()
        .setEnvelope(caller.envelope())
        .setRegionId(first.getRegionId())
        .setFromStore(3)
        .setToStore(4)
        .build();
    await()
        .atMost(TIMEOUT)
        .until(() -> admin.movePeer(move).getError().getMessage().isEmpty());
    Peer learner = change(PlacementCommand.ChangePeer.Change.ADD_LEARNER).getPeer();
    List<Peer> old = first.getPeersList();
    report(with(first, List.of(old.get(0), old.get(1), old.get(2), learner)));
    change(PlacementCommand.ChangePeer.Change.PROMOTE);

    assertThat(change(4, ChangeStoreRequest.Change.DRAIN)).isEqualTo(PlacementError.Code.OK);

    assertThat(change(PlacementCommand.ChangePeer.Change.REMOVE).getPeer()).isEqualTo(learner);
  }

  private HeartbeatResponse heartbeatHolding(
      long store, long incarnation, long region, long replica) throws InterruptedException {
    BlockingQueue<HeartbeatResponse> received = new LinkedBlockingQueue<>();
    StreamObserver<HeartbeatRequest> line =
        caller.streams().heartbeat(PlacementCaller.into(received));
    line.onNext(HeartbeatRequest.newBuilder()
        .setEnvelope(
            caller.envelope().toBuilder().setFromStore(store).setFromIncarnation(incarnation))
        .setStore(StoreStats.newBuilder().setRegionCount(1))
        .addHeldRegions(region)
        .addHeldReplicas(replica)
        .setFull(true)
        .build());
    HeartbeatResponse response = received.poll(30, TimeUnit.SECONDS);
    line.onCompleted();
    return response == null ? HeartbeatResponse.getDefaultInstance() : response;
  }

  private StoreDescriptor.State state(long store) {
    StoreDescriptor known = node.image().stores().get(new StoreId(store));
    return known == null ? StoreDescriptor.State.DOWN : known.state();
  }

  private PlacementError.Code change(long store, ChangeStoreRequest.Change change) {
    return admin
        .changeStore(ChangeStoreRequest.newBuilder()
            .setEnvelope(caller.envelope())
            .setStoreId(store)
            .setChange(change)
            .build())
        .getError()
        .getCode();
  }

  /**
   * A merge command must be repeated until a heartbeat shows the result. The first tick must not
   * end its operator.
   */
  @Test
  void aMergeIsOrderedUntilItIsSeenDone() throws Exception {
    RegionDescriptor whole = region();
    ByteString middle = ByteString.copyFromUtf8("m");
    RegionEpoch cut = whole.getEpoch().toBuilder()
        .setVersion(whole.getEpoch().getVersion() + 1)
        .build();
    RegionDescriptor right = whole.toBuilder()
        .setRange(whole.getRange().toBuilder().setStart(middle))
        .setEpoch(cut)
        .build();
    RegionDescriptor.Builder left = whole.toBuilder()
        .setRegionId(7_001)
        .setRange(whole.getRange().toBuilder().setEnd(middle))
        .setEpoch(cut);
    left.getPeersBuilderList().forEach(peer -> peer.setReplicaId(peer.getReplicaId() + 7_001));
    report(right);
    report(left.build());
    await()
        .atMost(TIMEOUT)
        .until(() -> admin
                .mergeRegions(MergeRegionsRequest.newBuilder()
                    .setEnvelope(caller.envelope())
                    .setRegionId(left.getRegionId())
                    .setRightId(right.getRegionId())
                    .build())
                .getError()
                .getCode()
            == PlacementError.Code.OK);
    for (int times = 0; times < 3; times++) {
      report(left.build());
      assertThat(order(PlacementCommand::hasMerge).getMerge().getRight()).isEqualTo(right);
    }

    report(left.setRange(whole.getRange())
        .setEpoch(cut.toBuilder().setVersion(cut.getVersion() + 1))
        .build());
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(admin
                .listOperators(ListOperatorsRequest.newBuilder()
                    .setEnvelope(caller.envelope())
                    .setEndedMax(10)
                    .build())
                .getOperatorsList())
            .singleElement()
            .satisfies(operator ->
                assertThat(operator.getState()).isEqualTo(OperatorStatus.State.SUCCESS)));
  }

  @Test
  void maintenanceSendsLeadersAwayAndOutlivesThePd() throws Exception {
    RegionDescriptor first = region();
    report(first);
    assertThat(change(1, ChangeStoreRequest.Change.MAINTENANCE_ON))
        .isEqualTo(PlacementError.Code.OK);
    Peer to = order(PlacementCommand::hasTransferLeader).getTransferLeader().getTo();
    assertThat(to.getStoreId()).isIn(2L, 3L);
    assertThat(change(1, ChangeStoreRequest.Change.UNDO_DRAIN))
        .isEqualTo(PlacementError.Code.STALE);
    assertThat(change(9, ChangeStoreRequest.Change.DRAIN))
        .isEqualTo(PlacementError.Code.UNKNOWN_STORE);
    assertThat(change(1, ChangeStoreRequest.Change.MAINTENANCE_OFF))
        .isEqualTo(PlacementError.Code.OK);
  }

  @Test
  void schedulersArePausedByName() {
    PauseSchedulerRequest pause = PauseSchedulerRequest.newBuilder()
        .setEnvelope(caller.envelope())
        .setName("balance-leader-scheduler")
        .setForMs(60_000)
        .build();
    assertThat(admin.pauseScheduler(pause).getSchedulersList())
        .anyMatch(each ->
            each.getName().equals("balance-leader-scheduler") && each.getPausedForMs() > 50_000);
    assertThat(admin
            .pauseScheduler(pause.toBuilder().setName("no-such").build())
            .getError()
            .getMessage())
        .contains("known are");
    assertThat(admin
            .listSchedulers(ListSchedulersRequest.newBuilder()
                .setEnvelope(caller.envelope())
                .build())
            .getSchedulersList())
        .hasSize(8);
  }

  @Test
  void heartbeatsDuringASplitRequestDoNotDivideItsKeys() {
    SplitRegionsRequest.Builder split =
        SplitRegionsRequest.newBuilder().setEnvelope(caller.envelope());
    for (int key = 0; key < 1_000; key++) {
      split.addKeys(ByteString.copyFromUtf8("k" + key));
    }
    report(region());
    await().atMost(TIMEOUT).until(() -> !admin.splitRegions(split.build()).hasError());
    for (int round = 0; round < 10; round++) {
      for (int bytes = 0; bytes < 50; bytes++) {
        report(region(), bytes);
      }

      assertThat(admin.splitRegions(split.build()).getOperatorsCount()).isEqualTo(1);
    }
  }

  @Test
  void splitIdsAreAllocatedOnlyForTheNewestEpoch() {
    RegionDescriptor first = region();
    AskSplitResponse given = caller
        .calls()
        .askSplit(AskSplitRequest.newBuilder()
            .setEnvelope(caller.envelope())
            .setRegion(first)
            .setCount(2)
            .build());
    assertThat(given.getChildrenList()).hasSize(2).allSatisfy(child -> {
      assertThat(child.getRegionId()).isGreaterThan(first.getRegionId());
      assertThat(child.getReplicaIdsList()).hasSize(3);
    });
    report(first.toBuilder()
        .setEpoch(RegionEpoch.newBuilder().setVersion(2).setMembership(1))
        .build());
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(caller
                .calls()
                .askSplit(AskSplitRequest.newBuilder()
                    .setEnvelope(caller.envelope())
                    .setRegion(first)
                    .setCount(1)
                    .build())
                .getError()
                .getCode())
            .isEqualTo(PlacementError.Code.STALE));
  }
}
