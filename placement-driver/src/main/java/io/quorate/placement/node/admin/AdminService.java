package io.quorate.placement.node.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.Selection;
import io.quorate.placement.cluster.ChangeStoreState;
import io.quorate.placement.cluster.UpdateSchedulerOverrides;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.registry.Envelopes;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.placement.schedule.AdminOperators;
import io.quorate.placement.schedule.ClusterView;
import io.quorate.placement.schedule.Operator;
import io.quorate.placement.schedule.OperatorController;
import io.quorate.proto.CancelOperatorRequest;
import io.quorate.proto.ChangeSettingsRequest;
import io.quorate.proto.ChangeStoreRequest;
import io.quorate.proto.ChangeStoreResponse;
import io.quorate.proto.CheckRegionsRequest;
import io.quorate.proto.CheckRegionsResponse;
import io.quorate.proto.Envelope;
import io.quorate.proto.ListOperatorsRequest;
import io.quorate.proto.ListSchedulersRequest;
import io.quorate.proto.ListSettingsRequest;
import io.quorate.proto.MergeRegionsRequest;
import io.quorate.proto.MovePeerRequest;
import io.quorate.proto.OperatorStatus;
import io.quorate.proto.OperatorsResponse;
import io.quorate.proto.PauseSchedulerRequest;
import io.quorate.proto.PlacementAdminGrpc;
import io.quorate.proto.PlacementCommand;
import io.quorate.proto.PlacementError;
import io.quorate.proto.ResumeSchedulerRequest;
import io.quorate.proto.SchedulersResponse;
import io.quorate.proto.SettingsResponse;
import io.quorate.proto.SplitRegionsRequest;
import io.quorate.proto.StoreState;
import io.quorate.proto.TransferLeaderRequest;
import io.quorate.proto.WhyRegionRequest;
import io.quorate.proto.WhyResponse;
import io.quorate.proto.WhyStoreRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves the administration API of PD's leader. Runs on threads of gRPC and Raft; never blocks. */
public final class AdminService extends PlacementAdminGrpc.PlacementAdminImplBase {
  private static final int SPLIT_KEYS_MAX = 1_000;
  private static final int ENDED_MAX = 1_000;
  private static final int REGIONS_MAX = 1_000_000;

  private final PlacementGroup group;
  private final ScheduleHost schedules;
  private final SchedulerRequests schedulers;
  private final SettingsRequests settings;

  /** @param elections explains why a region has no leader; without lines if it has one */
  public AdminService(
      PlacementGroup group,
      ScheduleHost schedules,
      Function<RegionId, CompletableFuture<List<String>>> elections) {
    this.group = group;
    this.schedules = schedules;
    this.schedulers = new SchedulerRequests(group, schedules, elections, this::refusal);
    this.settings = new SettingsRequests(group, this::refusal);
  }

  private Optional<PlacementError> refusal(Envelope envelope) {
    Optional<PlacementError> foreign = Envelopes.refusal(envelope, group.image());
    return foreign.isEmpty() && !group.registry().isLeading()
        ? Optional.of(group.notLeader())
        : foreign;
  }

  static PlacementError invalid(String reason) {
    return PlacementErrors.of(PlacementError.Code.INVALID, reason);
  }

  static <T> void respond(StreamObserver<T> out, T response) {
    out.onNext(response);
    out.onCompleted();
  }

  /** Plans and submits an operator for a region. Returns the running operator. */
  private void order(
      Envelope envelope,
      long region,
      Supplier<AdminOperators.Order> plan,
      StreamObserver<OperatorsResponse> out) {
    Optional<PlacementError> refusal = refusal(envelope);
    if (refusal.isPresent()) {
      respond(out, response(region, refusal));
      return;
    }
    AdminOperators.Order order = plan.get();
    Runnable submission = () -> respond(out, response(region, submit(order)));
    order
        .operator()
        .ifPresentOrElse(operator -> schedules.ensureIds(operator, submission), submission);
  }

  private OperatorsResponse response(long region, Optional<PlacementError> refusal) {
    OperatorsResponse.Builder response = OperatorsResponse.newBuilder();
    if (refusal.isPresent()) {
      response.setError(refusal.get());
    } else {
      schedules.running(new RegionId(region)).map(this::status).ifPresent(response::addOperators);
    }
    return response.build();
  }

  private Optional<PlacementError> submit(AdminOperators.Order order) {
    if (order.refusal().isPresent()) {
      return order.refusal().map(AdminService::invalid);
    }
    return order
        .operator()
        .flatMap(schedules::submit)
        .map(reason -> PlacementErrors.of(PlacementError.Code.STALE, reason));
  }

  private Optional<RegionInfo> region(long id) {
    return group.registry().region(new RegionId(id));
  }

  private static AdminOperators.Order unknown(long region) {
    return AdminOperators.Order.refused("region " + region + " is unknown");
  }

  @Override
  public void splitRegions(SplitRegionsRequest request, StreamObserver<OperatorsResponse> out) {
    OperatorsResponse.Builder response = OperatorsResponse.newBuilder();
    Optional<PlacementError> refusal = refusal(request.getEnvelope());
    if (refusal.isEmpty() && request.getKeysCount() > SPLIT_KEYS_MAX) {
      refusal = Optional.of(invalid("one request may contain at most " + SPLIT_KEYS_MAX + " keys"));
    }
    if (refusal.isEmpty() && request.getKeysList().contains(Bytes.EMPTY.next().toByteString())) {
      refusal =
          Optional.of(invalid("no key is smaller than the byte 00: leave out this split key"));
    }
    if (refusal.isPresent()) {
      respond(out, response.setError(refusal.get()).build());
      return;
    }
    Map<RegionInfo, List<Bytes>> splitKeys = splitKeys(request);
    if (splitKeys.isEmpty()) {
      response.setError(invalid("no region is known for the range"));
    }
    splitKeys.forEach((region, keys) -> {
      Optional<PlacementError> refused = submit(AdminOperators.split(region, keys));
      if (refused.isPresent()) {
        response.setError(refused.get());
      } else {
        schedules
            .running(region.descriptor().id())
            .map(this::status)
            .ifPresent(response::addOperators);
        if (request.getScatter() && !schedules.scatter(region.descriptor().range())) {
          response.setError(
              PlacementErrors.of(PlacementError.Code.BUSY, "too many ranges are being scattered"));
        }
      }
    });
    if (!request.getScatter() || response.getOperatorsCount() == 0) {
      respond(out, response.build());
      return;
    }
    // Persist the range, so that the next leader continues to scatter it.
    group.propose(
        new UpdateSchedulerOverrides(schedules.overrides()),
        error -> respond(out, response.setError(error).build()),
        proposalResult -> respond(out, response.build()));
  }

  /**
   * Groups split keys by their region. Keys that already are a region boundary are omitted later.
   */
  private Map<RegionInfo, List<Bytes>> splitKeys(SplitRegionsRequest request) {
    if (request.getKeysCount() == 0) {
      return region(request.getRegionId())
          .map(region -> Map.of(region, List.<Bytes>of()))
          .orElse(Map.of());
    }
    Bytes prefix = NamespaceKeys.prefix(Selection.current().namespace());
    List<Bytes> keys = request.getKeysList().stream()
        .map(Bytes::of)
        .map(prefix::concat)
        .sorted()
        .distinct()
        .toList();
    // One read: a heartbeat between two keys would give their region a second operator, which
    // replaces the first.
    return group
        .registry()
        .read(known -> {
          Map<RegionInfo, List<Bytes>> byRegion = new LinkedHashMap<>();
          for (Bytes key : keys) {
            known
                .regions(KeyRange.single(key), 1)
                .forEach(region ->
                    byRegion.computeIfAbsent(region, any -> new ArrayList<>()).add(key));
          }
          return byRegion;
        })
        .orElse(Map.of());
  }

  @Override
  public void mergeRegions(MergeRegionsRequest request, StreamObserver<OperatorsResponse> out) {
    Optional<ClusterView> view = schedules.view();
    Optional<List<RegionInfo>> two = view.flatMap(
        known -> AdminOperators.neighbours(known, request.getRegionId(), request.getRightId()));
    order(
        request.getEnvelope(),
        two.map(pair -> pair.get(0).descriptor().id().value()).orElse(0L),
        () -> two.map(pair -> AdminOperators.merge(
                view.get(), schedules.scheduleConfig(), pair.get(0), pair.get(1)))
            .orElseGet(() -> AdminOperators.Order.refused(
                request.getRegionId() == 0 || request.getRightId() == 0
                    ? "region " + Math.max(request.getRegionId(), request.getRightId())
                        + " is unknown, or has no "
                        + (request.getRegionId() == 0 ? "left" : "right") + " neighbour"
                    : "the regions " + request.getRegionId() + " and " + request.getRightId()
                        + " are unknown, or no neighbours")),
        out);
  }

  @Override
  public void transferLeader(TransferLeaderRequest request, StreamObserver<OperatorsResponse> out) {
    order(
        request.getEnvelope(),
        request.getRegionId(),
        () -> region(request.getRegionId())
            .map(region -> AdminOperators.transfer(region, new StoreId(request.getToStore())))
            .orElseGet(() -> unknown(request.getRegionId())),
        out);
  }

  @Override
  public void movePeer(MovePeerRequest request, StreamObserver<OperatorsResponse> out) {
    order(
        request.getEnvelope(),
        request.getRegionId(),
        () -> {
          Optional<RegionInfo> region = region(request.getRegionId());
          Optional<ClusterView> view = schedules.view();
          return region.isEmpty() || view.isEmpty()
              ? unknown(request.getRegionId())
              : AdminOperators.move(
                  view.get(),
                  region.get(),
                  new StoreId(request.getFromStore()),
                  new StoreId(request.getToStore()));
        },
        out);
  }

  @Override
  public void checkRegions(CheckRegionsRequest request, StreamObserver<CheckRegionsResponse> out) {
    CheckRegionsResponse.Builder response = CheckRegionsResponse.newBuilder();
    Optional<PlacementError> refusal = refusal(request.getEnvelope());
    if (refusal.isPresent()) {
      respond(out, response.setError(refusal.get()).build());
      return;
    }
    long revision = Math.max(request.getRevision(), group.image().marks().compacted());
    HashSet<Long> wanted = new HashSet<>(request.getRegionIdsList());
    Map<StoreId, List<PlacementCommand>> orders = new LinkedHashMap<>();
    for (RegionInfo region : group.registry().regions(KeyRange.ALL, REGIONS_MAX)) {
      long id = region.descriptor().id().value();
      if (!wanted.isEmpty() && !wanted.contains(id)) {
        continue;
      }
      Optional<Peer> leader = region.leader();
      if (leader.isEmpty()) {
        response.addLeaderless(id);
        continue;
      }
      response.addRegionIds(id);
      orders
          .computeIfAbsent(leader.get().store(), any -> new ArrayList<>())
          .add(PlacementCommand.newBuilder()
              .setCheck(PlacementCommand.CheckReplicas.newBuilder()
                  .setRegionId(id)
                  .setEpoch(Wire.epoch(region.descriptor().epoch()))
                  .setRevision(revision))
              .build());
    }
    orders.forEach(group.registry()::order);
    respond(out, response.setRevision(revision).build());
  }

  @Override
  public void changeStore(ChangeStoreRequest request, StreamObserver<ChangeStoreResponse> out) {
    ChangeStoreResponse.Builder response = ChangeStoreResponse.newBuilder();
    Optional<PlacementError> refusal = refusal(request.getEnvelope());
    if (refusal.isPresent()) {
      respond(out, response.setError(refusal.get()).build());
      return;
    }
    StoreDescriptor.State up = StoreDescriptor.State.UP;
    StoreId store = new StoreId(request.getStoreId());
    ChangeStoreState change = switch (request.getChange()) {
      case DRAIN ->
        new ChangeStoreState(
            store,
            up,
            isRetired(store) ? StoreDescriptor.State.RETIRED : StoreDescriptor.State.DRAINING);
      case UNDO_DRAIN -> new ChangeStoreState(store, StoreDescriptor.State.DRAINING, up);
      case MAINTENANCE_ON -> new ChangeStoreState(store, up, StoreDescriptor.State.MAINTENANCE);
      case MAINTENANCE_OFF -> new ChangeStoreState(store, StoreDescriptor.State.MAINTENANCE, up);
      // A change of a newer client. This record is always rejected, since a store never changes
      // from RETIRED.
      case UNRECOGNIZED ->
        new ChangeStoreState(
            store, StoreDescriptor.State.RETIRED, StoreDescriptor.State.DISCONNECTED);
    };
    group.propose(
        change,
        error -> respond(out, response.setError(error).build()),
        proposalResult -> respond(
            out, response.setState(StoreState.valueOf(change.to().name())).build()));
  }

  @Override
  public void listOperators(ListOperatorsRequest request, StreamObserver<OperatorsResponse> out) {
    OperatorsResponse.Builder response = OperatorsResponse.newBuilder();
    refusal(request.getEnvelope())
        .ifPresentOrElse(
            response::setError,
            () -> schedules
                .operators(Math.min(ENDED_MAX, request.getEndedMax()))
                .forEach(progress -> response.addOperators(status(progress))));
    respond(out, response.build());
  }

  @Override
  public void cancelOperator(CancelOperatorRequest request, StreamObserver<OperatorsResponse> out) {
    OperatorsResponse.Builder response = OperatorsResponse.newBuilder();
    Optional<PlacementError> refusal = refusal(request.getEnvelope());
    if (refusal.isPresent()) {
      response.setError(refusal.get());
    } else if (!schedules.cancel(new RegionId(request.getRegionId()))) {
      response.setError(
          invalid("region " + request.getRegionId() + " has no operator in progress"));
    } else {
      schedules.operators(1).stream()
          .filter(progress -> progress.operator().id().value() == request.getRegionId())
          .map(this::status)
          .forEach(response::addOperators);
    }
    respond(out, response.build());
  }

  private OperatorStatus status(OperatorController.Progress progress) {
    Operator operator = progress.operator();
    boolean ended = progress.state() != OperatorController.State.RUNNING;
    OperatorStatus.Builder status = OperatorStatus.newBuilder()
        .setNumber(progress.number())
        .setRegionId(operator.id().value())
        .setPlannedBy(operator.by())
        .setWhy(operator.why())
        .setState(OperatorStatus.State.valueOf(progress.state().name()))
        .setStep(progress.step())
        .setNote(progress.detail())
        .setAgeMs(TimeUnit.NANOSECONDS.toMillis(schedules.nowNanos() - progress.startedNanos()))
        .setTookMs(
            ended
                ? TimeUnit.NANOSECONDS.toMillis(progress.endedNanos() - progress.startedNanos())
                : 0);
    operator.steps().forEach(step -> status.addSteps(step.toString()));
    if (!ended) {
      schedules.backlog(operator.id()).ifPresent(left -> status.setMovesLeft(left.toWire()));
    }
    return status.build();
  }

  @Override
  public void listSchedulers(
      ListSchedulersRequest request, StreamObserver<SchedulersResponse> out) {
    schedulers.list(request, out);
  }

  @Override
  public void pauseScheduler(
      PauseSchedulerRequest request, StreamObserver<SchedulersResponse> out) {
    schedulers.pause(request, out);
  }

  @Override
  public void resumeScheduler(
      ResumeSchedulerRequest request, StreamObserver<SchedulersResponse> out) {
    schedulers.resume(request, out);
  }

  @Override
  public void whyRegion(WhyRegionRequest request, StreamObserver<WhyResponse> out) {
    schedulers.whyRegion(request, out);
  }

  @Override
  public void whyStore(WhyStoreRequest request, StreamObserver<WhyResponse> out) {
    schedulers.whyStore(request, out);
  }

  @Override
  public void listSettings(ListSettingsRequest request, StreamObserver<SettingsResponse> out) {
    settings.list(request, out);
  }

  @Override
  public void changeSettings(ChangeSettingsRequest request, StreamObserver<SettingsResponse> out) {
    settings.change(request, out);
  }

  /** A repeated drain of such a store changes nothing, and succeeds. */
  private boolean isRetired(StoreId store) {
    StoreDescriptor known = group.image().stores().get(store);
    return known != null && known.state() == StoreDescriptor.State.RETIRED;
  }
}
