package io.quorate.server;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.model.ServerMembers;
import io.quorate.proto.CallBackRequest;
import io.quorate.proto.CallBackResponse;
import io.quorate.proto.DescribeServerRequest;
import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerDiscoveryGrpc;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Describes this server to those that start, and tests their addresses. Thread-safe; never blocks.
 */
final class DiscoveryService extends ServerDiscoveryGrpc.ServerDiscoveryImplBase {
  static final long CALL_BACK_SECONDS = 3;
  private static final int CALL_BACKS_MAX = 8;

  private final ServerStart start;
  private final Optional<Function<String, ManagedChannel>> channels;
  private final Semaphore callBacks = new Semaphore(CALL_BACKS_MAX);

  /** @param channels opens a channel to a peer address; empty before the server has a cluster */
  DiscoveryService(ServerStart start, Optional<Function<String, ManagedChannel>> channels) {
    this.start = start;
    this.channels = channels;
  }

  @Override
  public void describe(DescribeServerRequest request, StreamObserver<ServerDescription> out) {
    out.onNext(start.describe());
    out.onCompleted();
  }

  /** The caller needs no token, so it cannot name an address other than that of a member. */
  @Override
  public void callBack(CallBackRequest request, StreamObserver<CallBackResponse> out) {
    boolean recorded = start.describe().getTable().getServersList().stream()
        .anyMatch(server -> server.getIncarnation() == request.getIncarnation()
            && server.getStoreId() != 0
            && ServerMembers.isMember(server)
            && ServerMembers.isAt(server, request.getPeerAddress()));
    if (!recorded || channels.isEmpty() || !callBacks.tryAcquire()) {
      out.onNext(CallBackResponse.getDefaultInstance());
      out.onCompleted();
      return;
    }
    ManagedChannel channel = channels.get().apply(request.getPeerAddress());
    ServerDiscoveryGrpc.newStub(channel)
        .withDeadlineAfter(CALL_BACK_SECONDS, TimeUnit.SECONDS)
        .describe(DescribeServerRequest.getDefaultInstance(), new StreamObserver<>() {
          private String failure = "another server responds there";

          @Override
          public void onNext(ServerDescription found) {
            failure = found.getIncarnation() == request.getIncarnation() ? "" : failure;
          }

          @Override
          public void onError(Throwable thrown) {
            Status status = Status.fromThrowable(thrown);
            Throwable cause = status.getCause();
            failure = cause == null || cause.getMessage() == null
                ? status.getCode().name()
                : cause.getMessage();
            onCompleted();
          }

          @Override
          public void onCompleted() {
            channel.shutdownNow();
            callBacks.release();
            out.onNext(CallBackResponse.newBuilder()
                .setReached(failure.isEmpty())
                .setFailure(failure)
                .build());
            out.onCompleted();
          }
        });
  }
}
