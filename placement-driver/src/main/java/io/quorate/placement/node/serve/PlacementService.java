package io.quorate.placement.node.serve;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.Callers;
import io.quorate.auth.Principal;
import io.quorate.concurrent.Futures;
import io.quorate.model.GivenUp;
import io.quorate.model.Protocol;
import io.quorate.model.Wire;
import io.quorate.placement.cluster.AllocateIds;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.node.member.AdmissionRule;
import io.quorate.placement.node.member.FeatureLevelHost;
import io.quorate.placement.node.member.HealthHost;
import io.quorate.placement.node.recovery.RecoveryHost;
import io.quorate.placement.registry.Envelopes;
import io.quorate.proto.AllocateIdsRequest;
import io.quorate.proto.AllocateIdsResponse;
import io.quorate.proto.AskSplitRequest;
import io.quorate.proto.AskSplitResponse;
import io.quorate.proto.Envelope;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.JoinStoreRequest;
import io.quorate.proto.JoinStoreResponse;
import io.quorate.proto.ListStoresRequest;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.LookupRegionsRequest;
import io.quorate.proto.LookupRegionsResponse;
import io.quorate.proto.MemberDisk;
import io.quorate.proto.MemberState;
import io.quorate.proto.MembersRequest;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.NewRegionIds;
import io.quorate.proto.OracleRequest;
import io.quorate.proto.OracleResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.ServerMember;
import io.quorate.raft.Leadership;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Serves PD's API for stores and clients: checks the envelopes and passes the requests on. Runs on
 * gRPC's threads; never blocks.
 */
public final class PlacementService extends PlacementServiceGrpc.PlacementServiceImplBase {
  private static final int IDS_PER_REQUEST_MAX = 10_000;

  private final PlacementConfig config;
  private final boolean keyed;
  private final PlacementGroup group;
  private final TenantRevisions tenants;
  private final RegistrationHost registration;

  private final RecoveryHost recovery;
  private final FeatureLevelHost levels;
  private final HealthHost health;
  private final Supplier<List<MemberDisk>> disks;
  private final Supplier<MemberState> state;

  /**
   * @param keyed whether this process has the cluster key
   * @param disks those of the members, as far as they reported lately
   * @param state of this member, for one that is joining
   */
  public PlacementService(
      PlacementConfig config,
      boolean keyed,
      PlacementGroup group,
      RecoveryHost recovery,
      FeatureLevelHost levels,
      HealthHost health,
      Supplier<List<MemberDisk>> disks,
      Supplier<MemberState> state) {
    this.disks = disks;
    this.state = state;
    this.config = config;
    this.keyed = keyed;
    this.recovery = recovery;
    this.levels = levels;
    this.health = health;
    this.group = group;
    this.tenants = new TenantRevisions(config.oracle());
    this.registration = new RegistrationHost(group);
  }

  @Override
  public void members(MembersRequest request, StreamObserver<MembersResponse> out) {
    if (request.getEnvelope().getProtocolVersion() > Protocol.VERSION) {
      out.onError(Status.FAILED_PRECONDITION
          .withDescription(
              "the request uses protocol version " + request.getEnvelope().getProtocolVersion()
                  + ", this PD supports version " + Protocol.VERSION + ": upgrade PD first")
          .asRuntimeException());
      return;
    }
    if (group.log().leadership().leading()) {
      levels.onMembersRequest(request.getEnvelope());
      respondWithMembers(request, out);
    } else {
      // A client that has lost the leader learns the new one without polling.
      Futures.ignore(group.log().awaitElection().thenRun(() -> respondWithMembers(request, out)));
    }
  }

  private void respondWithMembers(MembersRequest request, StreamObserver<MembersResponse> out) {
    ClusterImage image = group.image();
    Leadership leadership = group.log().leadership();
    MembersResponse.Builder response = MembersResponse.newBuilder()
        .setEnvelope(Envelope.newBuilder()
            .setClusterId(image.clusterId())
            .setProtocolVersion(Protocol.VERSION)
            .setFeatureLevel(Protocol.FEATURE_LEVEL_MAX))
        .setMemberId(group.log().self().store())
        .setTerm(leadership.term())
        .setFeatureLevel(image.featureLevel())
        .setBootstrapped(image.isBootstrapped())
        .setBootstrapStores(config.bootstrapStores())
        .setJoinedStores(image.stores().size());
    if (!image.epoch().isFirst()) {
      response.getEnvelopeBuilder().setEpoch(image.epoch().identity());
    }
    if (request.getWithState()) {
      response.setState(state.get());
    }
    leadership.leader().ifPresent(leader -> response.setLeaderId(leader.store()));
    response.addAllMembers(group.members().get());
    respond(out, response.build());
  }

  @Override
  public StreamObserver<OracleRequest> oracle(StreamObserver<OracleResponse> out) {
    Principal caller = Callers.current();
    return new OracleStream(
        (ServerCallStreamObserver<OracleResponse>) out,
        group.oracle(),
        // The log's own state instead of the provisional one: no revisions are assigned during a
        // rebuild.
        group.machine()::image,
        keyed,
        () -> group.isOperator(caller),
        group.gateways(),
        tenants,
        config.tracer());
  }

  @Override
  public StreamObserver<HeartbeatRequest> heartbeat(StreamObserver<HeartbeatResponse> out) {
    return new HeartbeatStream(
        (ServerCallStreamObserver<HeartbeatResponse>) out,
        group.registry(),
        recovery,
        levels,
        group.rebuild(),
        group::image,
        health);
  }

  @Override
  public void joinStore(JoinStoreRequest request, StreamObserver<JoinStoreResponse> out) {
    if (group.rebuild().isCollecting()
        && Envelopes.refusalOfOldRelease(request.getEnvelope()).isEmpty()) {
      respond(
          out,
          group.registry().isLeading()
              ? group.rebuild().join(request)
              : JoinStoreResponse.newBuilder().setError(group.notLeader()).build());
      group.registry().onImage();
      return;
    }
    ClusterImage image = group.image();
    boolean newcomer = request.getStore().getStoreId() == 0;
    Optional<PlacementError> refusal = newcomer
        ? Envelopes.refusalOfNewcomer(request.getEnvelope(), image)
        : Envelopes.refusal(request.getEnvelope(), image);
    if (refusal.isEmpty()) {
      refusal = FeatureLevelHost.refusalOfOldBuild(request.getEnvelope(), image);
    }
    if (refusal.isEmpty() && request.hasServer()) {
      refusal = refusalOfServer(request.getServer());
    }
    if (refusal.isPresent()) {
      respond(out, JoinStoreResponse.newBuilder().setError(refusal.get()).build());
      return;
    }
    Consumer<PlacementError> refuse =
        error -> respond(out, JoinStoreResponse.newBuilder().setError(error).build());
    registration.register(
        Wire.store(request.getStore()),
        Duration.ofMillis(request.getWaitedMs()),
        refuse,
        id -> respond(
            out,
            JoinStoreResponse.newBuilder()
                .setClusterId(group.image().clusterId())
                .setStoreId(id)
                .addAllGivenUp(group.image().stores().values().stream()
                    .filter(GivenUp::isGivenUp)
                    .map(Wire::store)
                    .toList())
                .build()));
  }

  private Optional<PlacementError> refusalOfServer(ServerMember claim) {
    Optional<ListStoresResponse> cluster = health.listing();
    return cluster.isEmpty()
        ? Optional.of(group.notLeader())
        : AdmissionRule.refusalOfEpoch(health.restoreEpoch(), claim)
            .or(() -> AdmissionRule.refusal(cluster.get(), claim))
            .map(cause -> cause.notAdmitted().toError());
  }

  @Override
  public void allocateIds(AllocateIdsRequest request, StreamObserver<AllocateIdsResponse> out) {
    Consumer<PlacementError> refuse =
        error -> respond(out, AllocateIdsResponse.newBuilder().setError(error).build());
    Optional<PlacementError> refusal = Envelopes.refusal(request.getEnvelope(), group.image());
    if (refusal.isEmpty() && (request.getCount() < 1 || request.getCount() > IDS_PER_REQUEST_MAX)) {
      refusal = Optional.of(PlacementErrors.of(
          PlacementError.Code.INVALID,
          "one request must allocate 1 to " + IDS_PER_REQUEST_MAX + " ids"));
    }
    if (refusal.isPresent()) {
      refuse.accept(refusal.get());
      return;
    }
    group.propose(new AllocateIds(request.getCount()), refuse, proposalResult -> {
      if (proposalResult instanceof ProposalResult.Given given) {
        respond(out, AllocateIdsResponse.newBuilder().setLast(given.value()).build());
      }
    });
  }

  @Override
  public void askSplit(AskSplitRequest request, StreamObserver<AskSplitResponse> out) {
    Consumer<PlacementError> refuse =
        error -> respond(out, AskSplitResponse.newBuilder().setError(error).build());
    int peers = request.getRegion().getPeersCount();
    long ids = request.getCount() * (1L + peers);
    Optional<PlacementError> refusal = Envelopes.refusal(request.getEnvelope(), group.image());
    if (refusal.isEmpty() && (request.getCount() < 1 || peers < 1 || ids > IDS_PER_REQUEST_MAX)) {
      refusal = Optional.of(PlacementErrors.of(
          PlacementError.Code.INVALID,
          "a split needs at least one new region and a region with peers, and may allocate up to "
              + IDS_PER_REQUEST_MAX + " ids"));
    }
    if (refusal.isEmpty()) {
      // A member that is not the leader knows no regions. The proposal below then fails with
      // NOT_LEADER.
      refusal = group
          .registry()
          .stale(Wire.region(request.getRegion()))
          .map(reason -> PlacementErrors.of(PlacementError.Code.STALE, reason));
    }
    if (refusal.isPresent()) {
      refuse.accept(refusal.get());
      return;
    }
    group.propose(new AllocateIds((int) ids), refuse, proposalResult -> {
      if (proposalResult instanceof ProposalResult.Given given) {
        AskSplitResponse.Builder response = AskSplitResponse.newBuilder();
        long next = given.value() - ids + 1;
        for (int i = 0; i < request.getCount(); i++) {
          NewRegionIds.Builder child = NewRegionIds.newBuilder().setRegionId(next++);
          for (int j = 0; j < peers; j++) {
            child.addReplicaIds(next++);
          }
          response.addChildren(child);
        }
        respond(out, response.build());
      }
    });
  }

  @Override
  public void lookupRegions(
      LookupRegionsRequest request, StreamObserver<LookupRegionsResponse> out) {
    ClusterImage image = group.image();
    Optional<PlacementError> refusal = Envelopes.refusal(request.getEnvelope(), image);
    if (refusal.isEmpty() && group.registry().isLeading() && !image.isBootstrapped()) {
      refusal = Optional.of(PlacementErrors.notBootstrapped(image, config.bootstrapStores()));
    }
    if (refusal.isPresent()) {
      respond(out, LookupRegionsResponse.newBuilder().setError(refusal.get()).build());
      return;
    }
    respond(out, new NamespaceView(group).lookup(request));
  }

  @Override
  public void listStores(ListStoresRequest request, StreamObserver<ListStoresResponse> out) {
    Optional<PlacementError> refusal = Envelopes.refusal(request.getEnvelope(), group.image());
    ListStoresResponse.Builder response = ListStoresResponse.newBuilder();
    if (refusal.isPresent()) {
      response.setError(refusal.get());
    } else {
      group
          .registry()
          .stores()
          .ifPresentOrElse(
              stores -> new NamespaceView(group).list(stores, disks.get(), health, response),
              () -> response.setError(group.notLeader()));
    }
    respond(out, response.build());
  }

  private static <T> void respond(StreamObserver<T> out, T response) {
    out.onNext(response);
    out.onCompleted();
  }
}
