package io.quorate.placement.node.recovery;

import io.grpc.stub.StreamObserver;
import io.quorate.auth.User;
import io.quorate.concurrent.Futures;
import io.quorate.model.KeyRange;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.cluster.ChangeAuth;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.cluster.RestoreCluster;
import io.quorate.placement.cluster.UpdateSettings;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.recovery.RebuildCounters;
import io.quorate.placement.recovery.RebuildPlan;
import io.quorate.placement.registry.ClusterInfo;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RebuildRequest;
import io.quorate.proto.RebuildResponse;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserDeleteRequest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns the progress of a rebuild of lost PD data, and finishes it. Runs on gRPC's threads; never
 * blocks.
 */
final class RebuildService {
  private static final Logger LOG = LoggerFactory.getLogger(RebuildService.class);
  private static final String AUTHENTICATION_LOST =
      "nothing was changed. Users and roles are lost with the placement data: give root a new password with --root-password-stdin. To let every client read and write all keys instead, add --without-authentication";

  /**
   * Store ids are consecutive, and the schedulers index arrays by them. A lost id further above the
   * known ones is a typing error.
   */
  private static final long STORE_ID_DISTANCE_MAX = 10_000;

  private final PlacementGroup group;
  private final RecoveryHost recovery;
  private final Optional<Function<String, CompletableFuture<String>>> hash;

  /**
   * For one member.
   *
   * @param hash hashes a password; empty without the cluster's key, so that authentication was
   *     never enabled
   */
  RebuildService(
      PlacementGroup group,
      RecoveryHost recovery,
      Optional<Function<String, CompletableFuture<String>>> hash) {
    this.group = group;
    this.recovery = recovery;
    this.hash = hash;
  }

  void respond(RebuildRequest request, StreamObserver<RebuildResponse> out) {
    if (!group.registry().isLeading()) {
      refuse(out, group.notLeader());
      return;
    }
    if (!group.rebuild().isCollecting()) {
      refuse(
          out,
          invalid(
              "no rebuild is in progress: start one with 'quorate pd run --rebuild NAME' on new data directories, and keep the old ones"));
      return;
    }
    Optional<RebuildPlan> plan = group.rebuild().plan(group.registry());
    if (plan.isEmpty()) {
      refuse(out, invalid("no store has joined yet: start the stores"));
      return;
    }

    Set<StoreId> silent = new TreeSet<>(group.rebuild().silent(group.registry()));
    RebuildPlan known = plan.get();
    if (!known.holes().isEmpty()) {
      RecoveryHost.Leaderless leaderless = recovery.leaderless();
      known = known
          .withMembers(leaderless.members())
          .withRevision(leaderless.revision())
          .withId(leaderless.lastId());
      silent.addAll(leaderless.silent());
    }
    showOrFinish(request, known, List.copyOf(silent), out);
  }

  private void showOrFinish(
      RebuildRequest request,
      RebuildPlan plan,
      List<StoreId> silent,
      StreamObserver<RebuildResponse> out) {
    RebuildResponse.Builder response = toWire(plan, silent).setAuthenticationLost(hash.isPresent());
    if (!request.getFinish()) {
      send(out, response.build());
      return;
    }
    Optional<String> refusal = refusalOfAuth(request).or(() -> refusal(request, plan, silent));
    if (refusal.isPresent()) {
      refuse(out, invalid(refusal.get()));
      return;
    }
    List<StoreStats> stats = group.registry().stores().orElse(List.of()).stream()
        .map(StoreStatus::getStats)
        .toList();
    List<KeyRange> ranges = new ArrayList<>(recovery.leaderless().ranges());
    Optional<ClusterInfo> led = group.registry().reported();
    if (led.isEmpty()) {
      refuse(out, group.notLeader());
      return;
    }
    led.get().regions().forEach(region -> ranges.add(region.descriptor().range()));
    RebuildCounters counters = new RebuildCounters(stats, ranges);
    RestoreCluster record = counters.addTo(
        plan.finish(lost(request)), !plan.holes().isEmpty(), new SecureRandom().nextLong());
    LOG.warn("rebuild completed by an administrator: request={}", record);
    CompletableFuture<Void> prepared = setRoot(request.getRootPassword())
        .thenCompose(_ -> counters
            .settings()
            .map(UpdateSettings::new)
            .map(this::apply)
            .orElseGet(CompletableFuture::allOf));
    Futures.onComplete(prepared, (done, failure) -> {
      if (failure != null) {
        refuse(
            out,
            invalid("the password of root or the settings were not stored: "
                + Futures.cause(failure).getMessage()));
      } else {
        group.proposeDuringRebuild(
            record,
            error -> refuse(out, error),
            proposalResult -> send(out, response.setFinished(true).build()));
      }
    });
  }

  private Optional<String> refusalOfAuth(RebuildRequest request) {
    if (request.getRootPassword().isEmpty()) {
      return hash.isPresent() && !request.getWithoutAuthentication()
          ? Optional.of(AUTHENTICATION_LOST)
          : Optional.empty();
    }
    return hash.isPresent()
        ? Optional.empty()
        : Optional.of(
            "authentication needs --cluster-key FILE at every placement driver and store");
  }

  /**
   * Replaces the root of an earlier attempt. The record that ends the rebuild enables
   * authentication if root exists.
   */
  private CompletableFuture<Void> setRoot(String password) {
    CompletableFuture<Void> removed = group.image().auth().users().isEmpty()
        ? CompletableFuture.allOf()
        : change(AdministerRequest.newBuilder()
            .setUserDelete(AuthUserDeleteRequest.newBuilder().setName(User.ROOT)));
    return password.isEmpty()
        ? removed
        : removed
            .thenCompose(done -> hash.orElseThrow().apply(password))
            .thenCompose(hashed -> change(AdministerRequest.newBuilder()
                .setUserAdd(
                    AuthUserAddRequest.newBuilder().setName(User.ROOT).setHashedPassword(hashed))));
  }

  private CompletableFuture<Void> change(AdministerRequest.Builder call) {
    return apply(new ChangeAuth(call.setNonce(new SecureRandom().nextLong()).build()));
  }

  private CompletableFuture<Void> apply(PlacementRecord record) {
    CompletableFuture<Void> applied = new CompletableFuture<>();
    group.proposeDuringRebuild(
        record,
        error -> applied.completeExceptionally(new IllegalStateException(error.getMessage())),
        result -> applied.complete(null));
    return applied;
  }

  private static Set<StoreId> lost(RebuildRequest request) {
    return request.getLostStoresList().stream().map(StoreId::new).collect(Collectors.toSet());
  }

  private static Optional<String> refusal(
      RebuildRequest request, RebuildPlan plan, List<StoreId> silent) {
    long idMax = plan.record().lastStoreId() + STORE_ID_DISTANCE_MAX;
    if (request.getLostStoresList().stream().anyMatch(id -> id < 1 || id > idMax)) {
      return Optional.of("--lost-stores must list store ids, 1 to " + idMax);
    }
    Set<StoreId> lost = lost(request);
    List<StoreId> missing =
        plan.missing().stream().filter(store -> !lost.contains(store)).toList();
    if (!missing.isEmpty()) {
      return Optional.of("stores " + missing
          + " hold replicas and have not joined: start them, or list them in --lost-stores");
    }
    if (!silent.isEmpty()) {
      return Optional.of("stores " + silent + " have not reported their replicas yet; retry");
    }
    return plan.holes().isEmpty() || request.getWithHoles()
        ? Optional.empty()
        : Optional.of("no region leader reported the keys " + plan.holes()
            + ": wait for their regions, or use --with-holes and recover them afterwards");
  }

  private static RebuildResponse.Builder toWire(RebuildPlan plan, List<StoreId> silent) {
    long next = plan.record().marks().bound();
    RebuildResponse.Builder response = RebuildResponse.newBuilder()
        .setClusterId(plan.record().clusterId())
        .setRegions(plan.regions())
        .setHighestRevision(next - RebuildPlan.REVISION_MARGIN)
        .setNextRevision(next);
    plan.record().stores().forEach(store -> response.addStores(Wire.store(store)));
    plan.missing().forEach(store -> response.addMissingStores(store.value()));
    silent.forEach(store -> response.addSilentStores(store.value()));
    plan.holes().forEach(hole -> response.addHoles(Wire.range(hole)));
    return response;
  }

  private static PlacementError invalid(String reason) {
    return PlacementErrors.of(PlacementError.Code.INVALID, reason);
  }

  private static void refuse(StreamObserver<RebuildResponse> out, PlacementError error) {
    send(out, RebuildResponse.newBuilder().setError(error).build());
  }

  private static void send(StreamObserver<RebuildResponse> out, RebuildResponse response) {
    out.onNext(response);
    out.onCompleted();
  }
}
