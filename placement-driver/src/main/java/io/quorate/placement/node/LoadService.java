package io.quorate.placement.node;

import io.grpc.stub.StreamObserver;
import io.quorate.placement.registry.Envelopes;
import io.quorate.proto.LoadHistoryGrpc;
import io.quorate.proto.PlacementError;
import io.quorate.proto.ShowLoadRequest;
import io.quorate.proto.ShowLoadResponse;
import java.util.Optional;

/** Answers requests for the load over time. Thread-safe. */
final class LoadService extends LoadHistoryGrpc.LoadHistoryImplBase {
  private final PlacementGroup group;
  private final LoadHost loads;

  LoadService(PlacementGroup group, LoadHost loads) {
    this.group = group;
    this.loads = loads;
  }

  @Override
  public void showLoad(ShowLoadRequest request, StreamObserver<ShowLoadResponse> out) {
    Optional<PlacementError> refusal = Envelopes.refusal(request.getEnvelope(), group.image());
    if (refusal.isEmpty() && !group.registry().isLeading()) {
      refusal = Optional.of(group.notLeader());
    }
    AdminService.respond(
        out,
        refusal
            .map(error -> ShowLoadResponse.newBuilder().setError(error).build())
            .orElseGet(() -> loads.show(request)));
  }
}
