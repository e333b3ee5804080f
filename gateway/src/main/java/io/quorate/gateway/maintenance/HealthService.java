package io.quorate.gateway.maintenance;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.proto.health.HealthCheckRequest;
import io.quorate.proto.health.HealthCheckResponse;
import io.quorate.proto.health.HealthCheckResponse.ServingStatus;
import io.quorate.proto.health.HealthGrpc;
import java.util.function.Supplier;

/**
 * gRPC's health service. It reports the state of this process only, not of the cluster. Otherwise
 * the loss of PD would remove all stores from a load balancer at once. Owned by a gateway. Calls
 * never block.
 */
public final class HealthService extends HealthGrpc.HealthImplBase {
  private final Supplier<String> problem;

  /**
   * Creates the service.
   *
   * @param problem describes a failure of the process; empty if there is none
   */
  public HealthService(Supplier<String> problem) {
    this.problem = problem;
  }

  @Override
  public void check(
      HealthCheckRequest request, StreamObserver<HealthCheckResponse> responseObserver) {
    if (!request.getService().isEmpty()) {
      responseObserver.onError(
          Status.NOT_FOUND.withDescription("unknown service").asRuntimeException());
      return;
    }
    responseObserver.onNext(HealthCheckResponse.newBuilder()
        .setStatus(problem.get().isEmpty() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING)
        .build());
    responseObserver.onCompleted();
  }
}
