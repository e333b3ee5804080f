package io.quorate.client.placement;

import io.grpc.MethodDescriptor;
import io.quorate.api.Api;
import io.quorate.model.Bytes;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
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
import io.quorate.proto.PlacementError;
import io.quorate.proto.ResumeSchedulerRequest;
import io.quorate.proto.SchedulersResponse;
import io.quorate.proto.SettingStatus;
import io.quorate.proto.SettingsResponse;
import io.quorate.proto.SplitRegionsRequest;
import io.quorate.proto.StoreState;
import io.quorate.proto.TransferLeaderRequest;
import io.quorate.proto.WhyRegionRequest;
import io.quorate.proto.WhyResponse;
import io.quorate.proto.WhyStoreRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Sends administrative requests to PD: placement changes, and explanations of what PD plans.
 * Belongs to a {@link PlacementClient}, uses its leader and is closed with it. Thread-safe.
 */
@Api
public final class AdminClient {
  /** Sends a request to the PD leader, with the sender's envelope. */
  interface LeaderCaller {
    <Q, A> CompletableFuture<A> request(
        MethodDescriptor<Q, A> method,
        Function<Envelope, Q> request,
        Function<A, PlacementError> errorOf);
  }

  private final LeaderCaller leaderCaller;

  AdminClient(LeaderCaller leaderCaller) {
    this.leaderCaller = leaderCaller;
  }

  /**
   * Splits regions at the given keys.
   *
   * @param scatter whether to distribute the new regions over all stores
   */
  public CompletableFuture<List<OperatorStatus>> split(List<Bytes> keys, boolean scatter) {
    return operators(PlacementAdminGrpc.getSplitRegionsMethod(), envelope -> {
      SplitRegionsRequest.Builder request =
          SplitRegionsRequest.newBuilder().setEnvelope(envelope).setScatter(scatter);
      keys.forEach(key -> request.addKeys(key.toByteString()));
      return request.build();
    });
  }

  /** Splits a region in the middle of its data. */
  public CompletableFuture<List<OperatorStatus>> split(RegionId region, boolean scatter) {
    return operators(
        PlacementAdminGrpc.getSplitRegionsMethod(),
        envelope -> SplitRegionsRequest.newBuilder()
            .setEnvelope(envelope)
            .setRegionId(region.value())
            .setScatter(scatter)
            .build());
  }

  /** Merges a region with its right neighbour. */
  public CompletableFuture<List<OperatorStatus>> merge(RegionId left) {
    return operators(
        PlacementAdminGrpc.getMergeRegionsMethod(),
        envelope -> MergeRegionsRequest.newBuilder()
            .setEnvelope(envelope)
            .setRegionId(left.value())
            .build());
  }

  /** Merges a region into its left neighbour, whose id is optional. */
  public CompletableFuture<List<OperatorStatus>> merge(Optional<RegionId> left, RegionId right) {
    return operators(
        PlacementAdminGrpc.getMergeRegionsMethod(),
        envelope -> MergeRegionsRequest.newBuilder()
            .setEnvelope(envelope)
            .setRegionId(left.map(RegionId::value).orElse(0L))
            .setRightId(right.value())
            .build());
  }

  public CompletableFuture<List<OperatorStatus>> transferLeader(RegionId region, StoreId to) {
    return operators(
        PlacementAdminGrpc.getTransferLeaderMethod(),
        envelope -> TransferLeaderRequest.newBuilder()
            .setEnvelope(envelope)
            .setRegionId(region.value())
            .setToStore(to.value())
            .build());
  }

  public CompletableFuture<List<OperatorStatus>> movePeer(
      RegionId region, StoreId from, StoreId to) {
    return operators(
        PlacementAdminGrpc.getMovePeerMethod(),
        envelope -> MovePeerRequest.newBuilder()
            .setEnvelope(envelope)
            .setRegionId(region.value())
            .setFromStore(from.value())
            .setToStore(to.value())
            .build());
  }

  /**
   * Starts a consistency check of the replicas.
   *
   * @param regions regions to check; empty: all
   * @param revision compares the versions visible at or above it; 0: the compacted revision
   */
  public CompletableFuture<CheckRegionsResponse> check(List<RegionId> regions, long revision) {
    return leaderCaller.request(
        PlacementAdminGrpc.getCheckRegionsMethod(),
        envelope -> {
          CheckRegionsRequest.Builder request =
              CheckRegionsRequest.newBuilder().setEnvelope(envelope).setRevision(revision);
          regions.forEach(region -> request.addRegionIds(region.value()));
          return request.build();
        },
        CheckRegionsResponse::getError);
  }

  /** Changes the state of a store, and returns the new one. */
  public CompletableFuture<StoreState> changeStore(
      StoreId store, ChangeStoreRequest.Change change) {
    return leaderCaller
        .request(
            PlacementAdminGrpc.getChangeStoreMethod(),
            envelope -> ChangeStoreRequest.newBuilder()
                .setEnvelope(envelope)
                .setStoreId(store.value())
                .setChange(change)
                .build(),
            ChangeStoreResponse::getError)
        .thenApply(ChangeStoreResponse::getState);
  }

  /**
   * Returns the running operators.
   *
   * @param endedMax maximum number of ended operators to add, newest first
   */
  public CompletableFuture<List<OperatorStatus>> listOperators(int endedMax) {
    return operators(
        PlacementAdminGrpc.getListOperatorsMethod(),
        envelope -> ListOperatorsRequest.newBuilder()
            .setEnvelope(envelope)
            .setEndedMax(endedMax)
            .build());
  }

  public CompletableFuture<List<OperatorStatus>> cancelOperator(RegionId region) {
    return operators(
        PlacementAdminGrpc.getCancelOperatorMethod(),
        envelope -> CancelOperatorRequest.newBuilder()
            .setEnvelope(envelope)
            .setRegionId(region.value())
            .build());
  }

  public CompletableFuture<SchedulersResponse> listSchedulers() {
    return leaderCaller.request(
        PlacementAdminGrpc.getListSchedulersMethod(),
        envelope -> ListSchedulersRequest.newBuilder().setEnvelope(envelope).build(),
        SchedulersResponse::getError);
  }

  /**
   * Pauses a scheduler.
   *
   * @param time duration of the pause; zero: until it is resumed
   */
  public CompletableFuture<SchedulersResponse> pauseScheduler(String name, Duration time) {
    return leaderCaller.request(
        PlacementAdminGrpc.getPauseSchedulerMethod(),
        envelope -> PauseSchedulerRequest.newBuilder()
            .setEnvelope(envelope)
            .setName(name)
            .setForMs(time.toMillis())
            .build(),
        SchedulersResponse::getError);
  }

  public CompletableFuture<SchedulersResponse> resumeScheduler(String name) {
    return leaderCaller.request(
        PlacementAdminGrpc.getResumeSchedulerMethod(),
        envelope -> ResumeSchedulerRequest.newBuilder()
            .setEnvelope(envelope)
            .setName(name)
            .build(),
        SchedulersResponse::getError);
  }

  /** Returns what PD plans for a region, or why it plans nothing, with one line per rule. */
  public CompletableFuture<List<String>> why(RegionId region) {
    return leaderCaller
        .request(
            PlacementAdminGrpc.getWhyRegionMethod(),
            envelope -> WhyRegionRequest.newBuilder()
                .setEnvelope(envelope)
                .setRegionId(region.value())
                .build(),
            WhyResponse::getError)
        .thenApply(WhyResponse::getLinesList);
  }

  /** Returns the state of a store. If it is being drained, also what remains on it. */
  public CompletableFuture<List<String>> why(StoreId store) {
    return leaderCaller
        .request(
            PlacementAdminGrpc.getWhyStoreMethod(),
            envelope -> WhyStoreRequest.newBuilder()
                .setEnvelope(envelope)
                .setStoreId(store.value())
                .build(),
            WhyResponse::getError)
        .thenApply(WhyResponse::getLinesList);
  }

  private <Q> CompletableFuture<List<OperatorStatus>> operators(
      MethodDescriptor<Q, OperatorsResponse> method, Function<Envelope, Q> request) {
    return leaderCaller
        .request(method, request, OperatorsResponse::getError)
        .thenApply(OperatorsResponse::getOperatorsList);
  }

  /** Returns every setting of the cluster. */
  public CompletableFuture<List<SettingStatus>> listSettings() {
    return leaderCaller
        .request(
            PlacementAdminGrpc.getListSettingsMethod(),
            envelope -> ListSettingsRequest.newBuilder().setEnvelope(envelope).build(),
            SettingsResponse::getError)
        .thenApply(SettingsResponse::getSettingsList);
  }

  /**
   * Changes settings of the cluster at once, and returns all settings.
   *
   * @param set values in the form of {@link #listSettings}, by the names of their options
   * @param unset names of those that return to the options of the placement drivers, or else to
   *     their defaults
   */
  public CompletableFuture<List<SettingStatus>> changeSettings(
      Map<String, String> set, List<String> unset) {
    return leaderCaller
        .request(
            PlacementAdminGrpc.getChangeSettingsMethod(),
            envelope -> ChangeSettingsRequest.newBuilder()
                .setEnvelope(envelope)
                .putAllSet(set)
                .addAllUnset(unset)
                .build(),
            SettingsResponse::getError)
        .thenApply(SettingsResponse::getSettingsList);
  }
}
