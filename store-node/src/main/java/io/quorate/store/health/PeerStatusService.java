package io.quorate.store.health;

import io.grpc.stub.StreamObserver;
import io.quorate.proto.PeerStatusGrpc;
import io.quorate.proto.PlacementSilenceRequest;
import io.quorate.proto.PlacementSilenceResponse;
import java.time.Duration;
import java.util.function.Supplier;

/** Returns this store's status to other stores. Owner: {@code StoreNode}. Thread-safe. */
public final class PeerStatusService extends PeerStatusGrpc.PeerStatusImplBase {
  private final Supplier<Duration> placementSilence;

  /** @param placementSilence returns the time since PD last responded to a heartbeat */
  public PeerStatusService(Supplier<Duration> placementSilence) {
    this.placementSilence = placementSilence;
  }

  @Override
  public void placementSilence(
      PlacementSilenceRequest request, StreamObserver<PlacementSilenceResponse> response) {
    response.onNext(PlacementSilenceResponse.newBuilder()
        .setSilentMs(placementSilence.get().toMillis())
        .build());
    response.onCompleted();
  }
}
