package io.quorate.placement.node.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.Callers;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.namespace.Selection;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.node.group.KnownGateways;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.oracle.OracleHost;
import io.quorate.placement.oracle.OracleSink;
import io.quorate.placement.registry.Envelopes;
import io.quorate.proto.OracleRequest;
import io.quorate.proto.OracleResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RevisionResponse;
import io.quorate.raft.Witness;
import io.quorate.trace.RequestTracer;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Revision request stream of one store or client. gRPC calls it on one thread at a time; any thread
 * may send responses.
 */
final class OracleStream extends GrpcSink<OracleResponse>
    implements StreamObserver<OracleRequest>, OracleSink {
  private final OracleHost oracle;
  private final Supplier<ClusterImage> image;
  private final RevisionSpans spans;
  private final int namespace = Selection.current().namespace();
  private final boolean mayWitness;
  private final BooleanSupplier operator;
  private final KnownGateways gateways;
  /**
   * Absent for the processes of the cluster, which batch the requests of their clients, and in
   * {@code default}.
   */
  private final Optional<TenantRevisions> share;

  private volatile boolean withNamespaces;

  /** What the receiver has; null before the first update. */
  @GuardedBy("this")
  private @Nullable NamespaceTable sent;

  /**
   * @param keyed whether PD has a cluster key; without one, every caller in {@code default} may
   *     also send Raft messages
   */
  OracleStream(
      ServerCallStreamObserver<OracleResponse> out,
      OracleHost oracle,
      Supplier<ClusterImage> image,
      boolean keyed,
      BooleanSupplier operator,
      KnownGateways gateways,
      TenantRevisions tenants,
      RequestTracer tracer) {
    super(out);
    this.mayWitness = keyed ? Callers.current().isSystem() : namespace == NamespaceKeys.DEFAULT;
    this.operator = operator;
    this.gateways = gateways;
    this.share = Optional.of(tenants)
        .filter(any -> namespace != NamespaceKeys.DEFAULT && !Callers.current().isSystem());
    this.oracle = oracle;
    this.image = image;
    this.spans = new RevisionSpans(tracer);
    readUnderBackPressure();
  }

  @Override
  public void onNext(OracleRequest request) {
    spans.begin(request.getAsksList());
    withNamespaces = request.getWithNamespaces();
    if (withNamespaces && request.getEnvelope().getFromStore() == 0 && operator.getAsBoolean()) {
      gateways.onRequest(request, System.nanoTime());
    }
    Optional<PlacementError> refusal = refusal(request).or(() -> refusalToTenant(request));
    if (refusal.isPresent()) {
      OracleResponse.Builder response = OracleResponse.newBuilder().setError(refusal.get());
      request
          .getAsksList()
          .forEach(
              call -> response.addAnswers(RevisionResponse.newBuilder().setAskId(call.getAskId())));
      respond(response.build());
    } else {
      oracle.handleRequests(
          this,
          request.getAsksList(),
          mayWitness
              ? Witness.of(request.getWitness(), image.get().marks().termBase())
              : Optional.empty());
    }
    requestNext();
  }

  private Optional<PlacementError> refusal(OracleRequest request) {
    ClusterImage now = image.get();
    Optional<PlacementError> foreign = Envelopes.refusal(request.getEnvelope(), now);
    if (foreign.isPresent() || request.getEnvelope().getFromStore() == 0 || !oracle.isLeading()) {
      return foreign;
    }
    return Envelopes.refusalOfStore(request.getEnvelope(), now);
  }

  /**
   * Takes places in the oracle's queue, which the responses release. The stores need the same queue
   * for every write.
   */
  private Optional<PlacementError> refusalToTenant(OracleRequest request) {
    if (share.isEmpty()) {
      return Optional.empty();
    }
    long newest = oracle.newest().orElse(Long.MAX_VALUE);
    if (request.getAsksList().stream()
        .anyMatch(one -> one.getSeen() > newest || one.getSeen() < 0)) {
      // The oracle would log that its data was lost.
      return Optional.of(PlacementErrors.of(
          PlacementError.Code.UNAVAILABLE,
          "the client has seen a revision that PD has not assigned"));
    }
    return share.get().admit(namespace, request.getAsksList(), System.nanoTime())
        ? Optional.empty()
        : Optional.of(PlacementErrors.of(
            PlacementError.Code.BUSY, "the namespace requests too many revisions; retry"));
  }

  @Override
  public void reply(OracleResponse response) {
    share.ifPresent(places -> places.release(namespace, response.getAnswersCount()));
    respond(response);
  }

  private void respond(OracleResponse response) {
    spans.end(response);
    if (response.hasError()) {
      send(response);
    } else if (namespace == NamespaceKeys.DEFAULT) {
      sendWithChanges(response);
    } else {
      ClusterImage.Marks own = image.get().in(namespace).marks();
      send(response.toBuilder()
          .setCompacted(own.compacted())
          .setAuthRevision(own.auth())
          .build());
    }
  }

  private synchronized void sendWithChanges(OracleResponse response) {
    NamespaceTable now = image.get().namespaces().table();
    NamespaceTable before = sent;
    if (withNamespaces
        && (before == null || before.version() != now.version())
        && operator.getAsBoolean()) {
      sent = now;
      send(response.toBuilder()
          .setNamespaces(before == null ? now.complete() : now.since(before))
          .build());
    } else {
      send(response);
    }
  }

  @Override
  protected void onGone() {
    spans.cancel();
  }

  @Override
  public void onError(Throwable failure) {
    cancelled();
  }

  @Override
  public void onCompleted() {
    complete();
  }
}
