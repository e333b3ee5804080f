package io.quorate.placement.node.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.namespace.Selection;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.oracle.OracleHost;
import io.quorate.placement.oracle.OracleSink;
import io.quorate.placement.registry.Envelopes;
import io.quorate.proto.OracleRequest;
import io.quorate.proto.OracleResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RevisionResponse;
import io.quorate.trace.RequestTracer;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Revision request stream of one store or client. gRPC calls it on one thread at a time; any thread may send responses.
 */
final class OracleStream extends GrpcSink<OracleResponse>
    implements StreamObserver<OracleRequest>, OracleSink {
  private final OracleHost oracle;
  private final Supplier<ClusterImage> image;
  private final RevisionSpans spans;
  private final int namespace = Selection.current().namespace();
  private final BooleanSupplier operator;
  private volatile boolean withNamespaces;

  /** What the receiver has; null before the first update. */
  @GuardedBy("this")
  private @Nullable NamespaceTable sent;

  OracleStream(
      ServerCallStreamObserver<OracleResponse> out,
      OracleHost oracle,
      Supplier<ClusterImage> image,
      BooleanSupplier operator,
      RequestTracer tracer) {
    super(out);
    this.operator = operator;
    this.oracle = oracle;
    this.image = image;
    this.spans = new RevisionSpans(tracer);
    readUnderBackPressure();
  }

  @Override
  public void onNext(OracleRequest request) {
    spans.begin(request.getAsksList());
    withNamespaces = request.getWithNamespaces();
    Optional<PlacementError> refusal = refusal(request);
    if (refusal.isPresent()) {
      OracleResponse.Builder response = OracleResponse.newBuilder().setError(refusal.get());
      request
          .getAsksList()
          .forEach(
              call -> response.addAnswers(RevisionResponse.newBuilder().setAskId(call.getAskId())));
      reply(response.build());
    } else {
      oracle.handleRequests(this, request.getAsksList());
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

  @Override
  public void reply(OracleResponse response) {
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
