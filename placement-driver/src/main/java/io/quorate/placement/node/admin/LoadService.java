package io.quorate.placement.node.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.auth.Callers;
import io.quorate.model.Bytes;
import io.quorate.model.Wire;
import io.quorate.namespace.KeyMapping;
import io.quorate.namespace.NamespaceKeys;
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

  /** Only an operator sees the keys of other namespaces. */
  private ShowLoadResponse show(ShowLoadRequest request) {
    if (group.image().namespaces().table().lastId() == 0 || group.isOperator(Callers.current())) {
      return loads.show(request);
    }
    KeyMapping keys = new KeyMapping(NamespaceKeys.DEFAULT);
    ShowLoadResponse own = loads.show(request.toBuilder()
        .setRange(Wire.range(keys.stored(Wire.range(request.getRange()))))
        .build());
    return Bytes.of(own.getEnd()).compareTo(NamespaceKeys.RESERVED) < 0
        ? own
        : own.toBuilder().clearEnd().build();
  }
}
