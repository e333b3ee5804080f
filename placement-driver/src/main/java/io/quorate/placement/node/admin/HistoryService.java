package io.quorate.placement.node.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.model.Protocol;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.Selection;
import io.quorate.placement.cluster.ChangeCopy;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.Compact;
import io.quorate.placement.cluster.DeleteGcBarrier;
import io.quorate.placement.cluster.ExtendRevisions;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.cluster.RenewGcBarrier;
import io.quorate.placement.cluster.SetGcBarrier;
import io.quorate.placement.history.GcBarrier;
import io.quorate.placement.history.Retention;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.registry.Envelopes;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.BarrierResponse;
import io.quorate.proto.ChangeCopyRequest;
import io.quorate.proto.ChangeCopyResponse;
import io.quorate.proto.CompactRequest;
import io.quorate.proto.CompactResponse;
import io.quorate.proto.Envelope;
import io.quorate.proto.HeldBarrier;
import io.quorate.proto.HistoryServiceGrpc;
import io.quorate.proto.HoldBarrierRequest;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RaiseRevisionRequest;
import io.quorate.proto.RaiseRevisionResponse;
import io.quorate.proto.ReleaseBarrierRequest;
import io.quorate.proto.RenewBarrierRequest;
import io.quorate.proto.RevisionAge;
import io.quorate.proto.ShowHistoryRequest;
import io.quorate.proto.ShowHistoryResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Serves requests for compaction, GC barriers and the revision counter. Runs on gRPC's threads;
 * never blocks.
 */
public final class HistoryService extends HistoryServiceGrpc.HistoryServiceImplBase {
  /** Upper limit for a restore, so that a typing error cannot exhaust the revision counter. */
  private static final long LAST_REVISION_MAX = Long.MAX_VALUE / 2;

  /**
   * Upper limit for a restore into another namespace than {@code default}. All namespaces share the
   * counter, so a file of one tenant must not bring it near {@link #LAST_REVISION_MAX}. A million
   * writes a second reach this limit in 142 years.
   */
  private static final long TENANT_REVISION_MAX = 1L << 52;

  private final BarrierBudget barriers = BarrierBudget.ofHeap();
  private final PlacementConfig config;
  private final PlacementGroup group;
  private final HistoryHost history;
  private final LongSupplier wallMillis;

  public HistoryService(
      PlacementConfig config, PlacementGroup group, HistoryHost history, LongSupplier wallMillis) {
    this.config = config;
    this.group = group;
    this.history = history;
    this.wallMillis = wallMillis;
  }

  private Optional<PlacementError> refusal(Envelope envelope) {
    return Envelopes.refusal(envelope, group.image());
  }

  private static <T> void respond(StreamObserver<T> out, T response) {
    out.onNext(response);
    out.onCompleted();
  }

  @Override
  public void compact(CompactRequest request, StreamObserver<CompactResponse> out) {
    int namespace = Selection.current().namespace();
    Consumer<PlacementError> refuse = error -> respond(
        out,
        CompactResponse.newBuilder()
            .setError(error)
            .setCompacted(group.image().in(namespace).marks().compacted())
            .build());
    Optional<PlacementError> refusal = refusal(request.getEnvelope());
    if (refusal.isPresent()) {
      refuse.accept(refusal.get());
      return;
    }
    group.newest(0, refuse, current -> {
      if (request.getRevision() > current) {
        refuse.accept(PlacementErrors.of(
            PlacementError.Code.FUTURE_REVISION,
            "etcdserver: mvcc: required revision is a future revision"));
      } else {
        group.proposeIn(
            namespace,
            new Compact(request.getRevision(), request.getNonce()),
            refuse,
            proposalResult -> respond(
                out,
                CompactResponse.newBuilder().setCompacted(request.getRevision()).build()));
      }
    });
  }

  @Override
  public void holdBarrier(HoldBarrierRequest request, StreamObserver<BarrierResponse> out) {
    Selection selection = Selection.current();
    Consumer<PlacementError> refuse = refusing(out);
    Optional<PlacementError> refusal = refusal(request.getEnvelope());
    if (refusal.isPresent()) {
      refuse.accept(refusal.get());
      return;
    }
    group.newest(0, refuse, current -> {
      long revision = request.getRevision() == 0 ? current : request.getRevision();
      if (revision > current && revision != Protocol.ARCHIVE_HEARTBEAT) {
        refuse.accept(PlacementErrors.of(
            PlacementError.Code.FUTURE_REVISION,
            "etcdserver: mvcc: required revision is a future revision"));
        return;
      }
      GcBarrier barrier = new GcBarrier(
          request.getName(),
          request.getOwner(),
          revision,
          request.getTtlMs(),
          wallMillis.getAsLong(),
          0);
      refusalToTenant(selection, barrier)
          .ifPresentOrElse(
              refuse, () -> propose(selection.namespace(), new SetGcBarrier(barrier), out));
    });
  }

  /**
   * A gateway holds barriers for its clients, so only root of {@code default} counts as the
   * operator.
   */
  private Optional<PlacementError> refusalToTenant(Selection selection, GcBarrier barrier) {
    boolean byTenant = selection.namespace() != NamespaceKeys.DEFAULT
        && (selection.caller().isSystem() || !selection.isByOperator());
    return byTenant
        ? barriers.refusal(group.image(), selection.namespace(), barrier).map(AdminService::invalid)
        : Optional.empty();
  }

  @Override
  public void renewBarrier(RenewBarrierRequest request, StreamObserver<BarrierResponse> out) {
    refusal(request.getEnvelope())
        .ifPresentOrElse(
            refusing(out),
            () -> propose(
                Selection.current().namespace(), new RenewGcBarrier(request.getName()), out));
  }

  @Override
  public void releaseBarrier(ReleaseBarrierRequest request, StreamObserver<BarrierResponse> out) {
    refusal(request.getEnvelope())
        .ifPresentOrElse(
            refusing(out),
            () -> propose(
                Selection.current().namespace(),
                new DeleteGcBarrier(request.getName(), DeleteGcBarrier.RELEASED),
                out));
  }

  private static Consumer<PlacementError> refusing(StreamObserver<BarrierResponse> out) {
    return error -> respond(out, BarrierResponse.newBuilder().setError(error).build());
  }

  private void propose(int namespace, PlacementRecord record, StreamObserver<BarrierResponse> out) {
    group.proposeIn(namespace, record, refusing(out), proposalResult -> {
      long revision = proposalResult instanceof ProposalResult.Given given ? given.value() : 0;
      respond(out, BarrierResponse.newBuilder().setRevision(revision).build());
    });
  }

  @Override
  public void showHistory(ShowHistoryRequest request, StreamObserver<ShowHistoryResponse> out) {
    Optional<PlacementError> refusal = refusal(request.getEnvelope());
    OptionalLong revision = group.oracle().newest();
    if (refusal.isPresent() || revision.isEmpty()) {
      PlacementError error = refusal.orElseGet(group::notLeader);
      respond(out, ShowHistoryResponse.newBuilder().setError(error).build());
      return;
    }
    int namespace = Selection.current().namespace();
    ClusterImage image = group.image().in(namespace);
    Retention retention = history.limits(namespace).retention();
    List<RevisionAge> ages =
        request.getElapsed() ? List.of() : history.ages(image.marks().compacted());
    ShowHistoryResponse.Builder response = ShowHistoryResponse.newBuilder()
        .setCompacted(image.marks().compacted())
        .setUsersMayCompact(group.settings().current().usersMayCompact())
        .setFloor(image.gcSafePoint())
        .setCopy(group.image().namespaces().table().copy(namespace))
        .setRevision(revision.getAsLong())
        .setRetentionMode(retention.modeName())
        .setRetention(retention.amount())
        .setTimeSamples(ages.size())
        .addAllAges(ages)
        .addAllElapsed(request.getElapsed() ? history.elapsed() : List.of());
    Map<String, Long> left =
        history.left(namespace, image.history().gcBarriers().values());
    // Their names and owners can contain keys and paths.
    Collection<GcBarrier> shown =
        group.administers(Selection.current()) ? image.history().gcBarriers().values() : List.of();
    shown.forEach(gcBarrier -> response.addBarriers(HeldBarrier.newBuilder()
        .setName(gcBarrier.name())
        .setOwner(gcBarrier.owner())
        .setRevision(gcBarrier.revision())
        .setTtlMs(gcBarrier.ttlMillis())
        .setCreatedMs(gcBarrier.createdMillis())
        .setLeftMs(left.getOrDefault(gcBarrier.name(), 0L))));
    respond(out, response.build());
  }

  @Override
  public void changeCopy(ChangeCopyRequest request, StreamObserver<ChangeCopyResponse> out) {
    Consumer<PlacementError> refuse =
        error -> respond(out, ChangeCopyResponse.newBuilder().setError(error).build());
    ChangeCopy record = new ChangeCopy(
        Selection.current().namespace(),
        request.getChange(),
        AdministerRequest.getDefaultInstance());
    refusal(request.getEnvelope())
        .ifPresentOrElse(
            refuse,
            () -> group.propose(
                record, refuse, result -> respond(out, ChangeCopyResponse.getDefaultInstance())));
  }

  @Override
  public void raiseRevision(
      RaiseRevisionRequest request, StreamObserver<RaiseRevisionResponse> out) {
    Consumer<PlacementError> refuse =
        error -> respond(out, RaiseRevisionResponse.newBuilder().setError(error).build());
    Optional<PlacementError> refusal = refusal(request.getEnvelope());
    if (refusal.isEmpty() && (request.getAbove() < 0 || request.getAbove() > LAST_REVISION_MAX)) {
      refusal = Optional.of(PlacementErrors.of(
          PlacementError.Code.INVALID, "no such revision exists yet: " + request.getAbove()));
    }
    if (refusal.isEmpty()
        && Selection.current().namespace() != NamespaceKeys.DEFAULT
        && request.getAbove() > Math.max(TENANT_REVISION_MAX, group.image().revisionBound())) {
      refusal = Optional.of(AdminService.invalid("revision " + request.getAbove()
          + " is above 2^52, which no cluster reaches by writes, and all namespaces would continue from it."
          + " If you trust the source, restore it with --trust-revision"));
    }
    if (refusal.isPresent()) {
      refuse.accept(refusal.get());
      return;
    }
    // After the bound is committed, every later leader starts above it. The current leader must be
    // raised explicitly.
    long bound = request.getAbove() + 1 + config.oracle().windowSize();
    group.propose(new ExtendRevisions(bound), refuse, proposalResult -> {
      group.oracle().raise(request.getAbove() + 1);
      group.newest(
          0,
          refuse,
          current -> respond(
              out, RaiseRevisionResponse.newBuilder().setRevision(current).build()));
    });
  }
}
