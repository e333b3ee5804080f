package io.quorate.placement.node.recovery;

import io.grpc.stub.StreamObserver;
import io.quorate.model.GivenUp;
import io.quorate.model.LostAddress;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.recovery.GiveUpStore;
import io.quorate.placement.recovery.StuckRegion;
import io.quorate.placement.recovery.Survivor;
import io.quorate.placement.registry.Envelopes;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RebuildRequest;
import io.quorate.proto.RebuildResponse;
import io.quorate.proto.RecoveryAdminGrpc;
import io.quorate.proto.RecoveryRequest;
import io.quorate.proto.RecoveryResponse;
import io.quorate.proto.ReplicaReport;
import io.quorate.proto.StoreStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the recovery API of PD's leader: checks the envelopes and passes the requests on. Runs on
 * gRPC's threads; never blocks.
 */
public final class RecoveryService extends RecoveryAdminGrpc.RecoveryAdminImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryService.class);
  private static final int REGIONS_SHOWN = 1_000;

  private final PlacementGroup group;
  private final RecoveryHost recovery;
  private final Duration timeout;
  private final RebuildService rebuild;

  /**
   * @param timeout a store that was heard more lately is alive and cannot be given up
   * @param hash hashes a password; empty without the cluster's key
   */
  public RecoveryService(
      PlacementGroup group,
      RecoveryHost recovery,
      Duration timeout,
      Optional<Function<String, CompletableFuture<String>>> hash) {
    this.group = group;
    this.recovery = recovery;
    this.timeout = timeout;
    this.rebuild = new RebuildService(group, recovery, hash);
  }

  @Override
  public void showRecovery(RecoveryRequest request, StreamObserver<RecoveryResponse> out) {
    Optional<PlacementError> refusal = refusal(request);
    respond(out, refusal.isPresent() ? error(refusal.get()) : view(lost(request)));
  }

  @Override
  public void giveUpStores(RecoveryRequest request, StreamObserver<RecoveryResponse> out) {
    Optional<PlacementError> refusal = refusal(request);
    Set<StoreId> lost = lost(request);
    if (refusal.isEmpty()) {
      refusal = lost.isEmpty()
          ? Optional.of(invalid("list the lost stores"))
          : lost.stream().flatMap(store -> alive(store).stream()).findFirst();
    }
    if (refusal.isPresent()) {
      respond(out, error(refusal.get()));
    } else {
      LOG.warn("stores removed permanently by an administrator: stores={}", lost);
      giveUp(lost, out);
    }
  }

  @Override
  public void rebuildPlacement(RebuildRequest request, StreamObserver<RebuildResponse> out) {
    rebuild.respond(request, out);
  }

  /**
   * Proposes the next record until the stores are completely removed. An interrupted removal
   * continues with the same request.
   */
  private void giveUp(Set<StoreId> lost, StreamObserver<RecoveryResponse> out) {
    Optional<PlacementRecord> next = lost.stream()
        .flatMap(store -> Optional.ofNullable(group.image().stores().get(store)).stream())
        .flatMap(store -> GiveUpStore.next(store).stream())
        .findFirst();
    if (next.isEmpty()) {
      respond(out, view(lost));
    } else {
      group.propose(
          next.get(), error -> respond(out, error(error)), proposalResult -> giveUp(lost, out));
    }
  }

  /** Returns why the store cannot be removed; empty if it can. */
  private Optional<PlacementError> alive(StoreId store) {
    StoreDescriptor known = group.image().stores().get(store);
    if (known == null) {
      return Optional.of(invalid("store " + store + " does not belong to this cluster"));
    }
    if (GivenUp.isGivenUp(known)
        || LostAddress.isLost(known.peerAddress())
        || known.state() == StoreDescriptor.State.RETIRED) {
      return Optional.empty();
    }
    long silence = group.registry().stores().orElse(List.of()).stream()
        .filter(status -> status.getStore().getStoreId() == store.value())
        .mapToLong(StoreStatus::getSilenceMs)
        .findFirst()
        .orElse(0);
    return silence >= timeout.toMillis()
        ? Optional.empty()
        : Optional.of(invalid("store " + store + " sent a heartbeat " + silence / 1_000
            + " s ago: stop it, and retry after " + timeout.toSeconds() + " s"));
  }

  private Optional<PlacementError> refusal(RecoveryRequest request) {
    Optional<PlacementError> foreign = Envelopes.refusal(request.getEnvelope(), group.image());
    return foreign.isEmpty() && !group.registry().isLeading()
        ? Optional.of(group.notLeader())
        : foreign;
  }

  private static Set<StoreId> lost(RecoveryRequest request) {
    Set<StoreId> lost = new TreeSet<>();
    request.getLostStoresList().forEach(store -> lost.add(new StoreId(store)));
    return lost;
  }

  private RecoveryResponse view(Set<StoreId> lost) {
    Optional<RecoveryHost.View> view = recovery.view(lost);
    if (view.isEmpty()) {
      return error(group.notLeader());
    }
    RecoveryResponse.Builder response =
        RecoveryResponse.newBuilder().setStuck(view.get().regions().size());
    view.get().lost().forEach(store -> response.addLostStores(store.value()));
    view.get().regions().stream()
        .limit(REGIONS_SHOWN)
        .forEach(region -> response.addRegions(toWire(view.get().stored().annotate(region))));
    if (recovery.knowsAllReplicas(view.get().lost())) {
      view.get().stored().missing().stream()
          .limit(REGIONS_SHOWN)
          .forEach(range -> response.addMissing(Wire.range(range)));
    }
    response.setHighestRevision(group.registry().stores().orElse(List.of()).stream()
        .mapToLong(status -> status.getStats().getHighestRevision())
        .max()
        .orElse(0));
    return response.build();
  }

  private static io.quorate.proto.StuckRegion toWire(StuckRegion region) {
    io.quorate.proto.StuckRegion.Builder wire = io.quorate.proto.StuckRegion.newBuilder()
        .setRegion(Wire.region(region.region()))
        .setState(io.quorate.proto.StuckRegion.State.valueOf(region.state().name()))
        .setWritesMayBeLost(region.writesMayBeLost())
        .setNote(region.detail());
    region.survivors().forEach(survivor -> wire.addSurvivors(toWire(survivor)));
    return wire.build();
  }

  private static ReplicaReport toWire(Survivor survivor) {
    return ReplicaReport.newBuilder()
        .setStoreId(survivor.store().value())
        .setRegionId(survivor.region().id().value())
        .setRegion(Wire.region(survivor.region()))
        .setReplicaId(survivor.replica())
        .setLogTerm(survivor.logTerm())
        .setLogIndex(survivor.logIndex())
        .setAppliedIndex(survivor.applied())
        .setRevision(survivor.revision())
        .setLeading(survivor.leading())
        .build();
  }

  private static PlacementError invalid(String reason) {
    return PlacementErrors.of(PlacementError.Code.INVALID, reason);
  }

  private static RecoveryResponse error(PlacementError error) {
    return RecoveryResponse.newBuilder().setError(error).build();
  }

  private static void respond(StreamObserver<RecoveryResponse> out, RecoveryResponse response) {
    out.onNext(response);
    out.onCompleted();
  }
}
