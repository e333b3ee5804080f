package io.quorate.store.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.LocalReplicas;
import io.quorate.client.transport.TransportConfig;
import io.quorate.model.Protocol;
import io.quorate.model.StoreId;
import io.quorate.proto.Envelope;
import io.quorate.proto.GetResponse;
import io.quorate.proto.Request;
import io.quorate.proto.RequestBatch;
import io.quorate.proto.Response;
import io.quorate.proto.ResponseBatch;
import io.quorate.proto.StoreServiceGrpc;
import io.quorate.store.StoreIdentity;
import io.quorate.store.StoreLimits;
import io.quorate.store.listen.PlacementMethods;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests the services of a store for clients in the same process. No server listens on the port that
 * represents them.
 */
class InProcessStoreServerTest {
  private static final String ANONYMOUS = "127.0.0.1:1";

  private final StoreService exchange = new StoreService(
      new EnvelopeCheck(new StoreIdentity(5, new StoreId(2), 77)),
      new AccessGuard(
          (envelope, request, sink) -> sink.accept(Response.newBuilder()
              .setRequestId(request.getRequestId())
              .setGet(GetResponse.getDefaultInstance())
              .build()),
          Optional.empty()),
      StoreLimits.defaults());

  private CompletableFuture<ResponseBatch> request(Channel channel) {
    CompletableFuture<ResponseBatch> response = new CompletableFuture<>();
    StoreServiceGrpc.newStub(channel)
        .exchange(new StreamObserver<>() {
          @Override
          public void onNext(ResponseBatch batch) {
            response.complete(batch);
          }

          @Override
          public void onError(Throwable failure) {
            response.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {}
        })
        .onNext(RequestBatch.newBuilder()
            .setEnvelope(Envelope.newBuilder()
                .setProtocolVersion(Protocol.VERSION)
                .setClusterId(5)
                .setToStore(2))
            .addRequests(Request.newBuilder().setRequestId(8).setRegionId(1))
            .build());
    return response;
  }

  @Test
  void requestsToTheOwnPortNeedNoSocket() throws Exception {
    try (InProcessStoreServer server =
            new InProcessStoreServer(Optional.empty(), List.of(exchange), new PlacementMethods());
        ChannelFactory channels = new ChannelFactory(
            TransportConfig.defaults().withOwn(server.port(ANONYMOUS, LocalReplicas.NONE)),
            "test-io")) {
      ResponseBatch response =
          request(channels.open(Endpoint.parse(ANONYMOUS)).channel()).get(60, TimeUnit.SECONDS);
      assertThat(response.getResponses(0).getRequestId()).isEqualTo(8);

      CompletableFuture<Status.Code> elsewhere = request(
              channels.open(Endpoint.parse("127.0.0.1:2")).channel())
          .handle((unexpected, failure) -> Status.fromThrowable(failure).getCode());
      assertThat(elsewhere.get(60, TimeUnit.SECONDS)).isEqualTo(Status.Code.UNAVAILABLE);
    }
  }
}
