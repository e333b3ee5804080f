package io.quorate.placement.node.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.auth.Callers;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.registry.Envelopes;
import io.quorate.proto.LoadHistoryGrpc;
import io.quorate.proto.PlacementError;
import io.quorate.proto.ShowLoadRequest;
import io.quorate.proto.ShowLoadResponse;
import java.util.Optional;

/** Answers requests for the load over time. Thread-safe. */
public final class LoadService extends LoadHistoryGrpc.LoadHistoryImplBase {
  private final PlacementGroup group;
  private final LoadHost loads;

  public LoadService(PlacementGroup group, LoadHost loads) {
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
            .orElseGet(() -> show(request)));
  }

  /** Only an operator sees the rows, which have the borders and the load of all users' keys. */
  private ShowLoadResponse show(ShowLoadRequest request) {
    ShowLoadResponse all = loads.show(request);
    if (group.isOperator(Callers.current())) {
      return all;
    }
    ShowLoadResponse.Builder totals = all.toBuilder().clearRows().clearEnd();
    totals.getColumnsBuilderList().forEach(column -> column.clearLoads());
    return totals.build();
  }
}
