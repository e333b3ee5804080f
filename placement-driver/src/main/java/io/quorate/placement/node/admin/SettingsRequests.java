package io.quorate.placement.node.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.model.Protocol;
import io.quorate.placement.cluster.UpdateSettings;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.settings.SettingsRule;
import io.quorate.proto.ChangeSettingsRequest;
import io.quorate.proto.Envelope;
import io.quorate.proto.ListSettingsRequest;
import io.quorate.proto.PlacementError;
import io.quorate.proto.SettingsRecord;
import io.quorate.proto.SettingsResponse;
import java.util.Optional;
import java.util.function.Function;

/**
 * Lists and changes the settings of the cluster. Thread-safe; never blocks.
 *
 * @param check returns the reason to reject a request; empty if this member can answer it
 */
record SettingsRequests(PlacementGroup group, Function<Envelope, Optional<PlacementError>> check) {
  void list(ListSettingsRequest request, StreamObserver<SettingsResponse> out) {
    check
        .apply(request.getEnvelope())
        .ifPresentOrElse(error -> refuse(out, error), () -> respond(out));
  }

  void change(ChangeSettingsRequest request, StreamObserver<SettingsResponse> out) {
    Optional<PlacementError> refusal = check.apply(request.getEnvelope());
    if (refusal.isPresent()) {
      refuse(out, refusal.get());
      return;
    } else if (group.image().featureLevel() < Protocol.CLUSTER_SETTINGS) {
      refuse(
          out,
          AdminService.invalid(
              "the settings can be changed when all stores and placement drivers run release 0.10 or later"));
      return;
    }
    SettingsRecord next;
    try {
      next = new SettingsRule(group.settings().record())
          .withCommand(request.getSetMap(), request.getUnsetList());
    } catch (IllegalArgumentException e) {
      refuse(out, AdminService.invalid(e.getMessage() + "; see 'quorate settings list'"));
      return;
    }
    group.propose(
        new UpdateSettings(next.toBuilder().setVersion(next.getVersion() + 1).build()),
        error -> refuse(
            out,
            error.getCode() == PlacementError.Code.STALE
                ? error.toBuilder().setCode(PlacementError.Code.BUSY).build()
                : error),
        _ -> respond(out));
  }

  private void respond(StreamObserver<SettingsResponse> out) {
    AdminService.respond(
        out,
        SettingsResponse.newBuilder()
            .addAllSettings(new SettingsRule(group.settings().record()).list())
            .build());
  }

  private static void refuse(StreamObserver<SettingsResponse> out, PlacementError error) {
    AdminService.respond(out, SettingsResponse.newBuilder().setError(error).build());
  }
}
