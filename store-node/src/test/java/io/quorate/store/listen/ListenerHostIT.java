package io.quorate.store.listen;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.transport.IoThreads;
import io.quorate.model.HostPort;
import io.quorate.model.KeepAlive;
import io.quorate.proto.Envelope;
import io.quorate.proto.RequestBatch;
import io.quorate.proto.ResponseBatch;
import io.quorate.proto.StoreServiceGrpc;
import io.quorate.store.StoreAddresses;
import io.quorate.testing.ReceivedResponses;
import io.quorate.testing.SilentProxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a port after its binding and before its services are available. */
class ListenerHostIT {
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final IoThreads threads = new IoThreads(1, "test-port");
  private ListenerHost listener;
  private ManagedChannel channel;

  private ListenerHost bind(KeepAlive keepAlive) {
    return bind(Optional.of(keepAlive));
  }

  private ListenerHost bind(Optional<KeepAlive> keepAlive) {
    return ListenerHost.bind(
        threads,
        HostPort.parse("127.0.0.1:0"),
        InsecureServerCredentials.create(),
        new ListenerHost.Settings(
            "--listen", 1 << 20, keepAlive, new NetworkBytes(meters, "clients"), List.of()));
  }

  @BeforeEach
  void start() {
    listener = bind(KeepAlive.defaults());
    channel = NettyChannelBuilder.forAddress("127.0.0.1", listener.port())
        .usePlaintext()
        .build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    listener.close();
    threads.close();
  }

  private Status exchange() throws Exception {
    CompletableFuture<Status> ended = new CompletableFuture<>();
    StoreServiceGrpc.newStub(channel)
        .exchange(new StreamObserver<>() {
          @Override
          public void onNext(ResponseBatch responses) {}

          @Override
          public void onError(Throwable failure) {
            ended.complete(((StatusRuntimeException) failure).getStatus());
          }

          @Override
          public void onCompleted() {
            ended.complete(Status.OK);
          }
        })
        .onNext(RequestBatch.newBuilder()
            .setEnvelope(Envelope.newBuilder().setClusterId(7))
            .build());
    return ended.get(60, TimeUnit.SECONDS);
  }

  /** Closes each stream after the first message. */
  private static final class EndingService extends StoreServiceGrpc.StoreServiceImplBase {
    @Override
    public StreamObserver<RequestBatch> exchange(StreamObserver<ResponseBatch> responseObserver) {
      return new StreamObserver<>() {
        @Override
        public void onNext(RequestBatch batch) {
          responseObserver.onCompleted();
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  /** Keeps each stream open until its connection ends. */
  private static final class WaitingService extends StoreServiceGrpc.StoreServiceImplBase {
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();

    @Override
    public StreamObserver<RequestBatch> exchange(StreamObserver<ResponseBatch> responseObserver) {
      ((ServerCallStreamObserver<ResponseBatch>) responseObserver)
          .setOnCancelHandler(() -> cancelled.complete(null));
      return new StreamObserver<>() {
        @Override
        public void onNext(RequestBatch batch) {
          begun.complete(null);
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  @Test
  void streamOfAVanishedClientEnds() throws Exception {
    WaitingService service = new WaitingService();
    try (ListenerHost port = bind(new KeepAlive(Duration.ofSeconds(1), Duration.ofMillis(500)));
        SilentProxy proxy = new SilentProxy(port.port())) {
      port.serve(service);
      ManagedChannel client = NettyChannelBuilder.forAddress("127.0.0.1", proxy.port())
          .usePlaintext()
          .build();
      StoreServiceGrpc.newStub(client)
          .exchange(new ReceivedResponses<>())
          .onNext(RequestBatch.getDefaultInstance());
      service.begun.get(60, TimeUnit.SECONDS);
      // Probes that the client answers end nothing.
      assertThat(service.cancelled).failsWithin(Duration.ofMillis(2500));
      proxy.silence();
      // gRPC's own first ping would come 10 s after the last data.
      assertThat(service.cancelled).succeedsWithin(Duration.ofSeconds(7));
      client.shutdownNow();
    }
  }

  @Test
  void byDefaultAClientThatStandsStillKeepsItsStream() throws Exception {
    WaitingService service = new WaitingService();
    try (ListenerHost port = bind(StoreAddresses.loopback().clientKeepAlive());
        SilentProxy proxy = new SilentProxy(port.port())) {
      port.serve(service);
      ManagedChannel client = NettyChannelBuilder.forAddress("127.0.0.1", proxy.port())
          .usePlaintext()
          .build();
      StoreServiceGrpc.newStub(client)
          .exchange(new ReceivedResponses<>())
          .onNext(RequestBatch.getDefaultInstance());
      service.begun.get(60, TimeUnit.SECONDS);
      proxy.silence();
      // The times between servers would end it after 10 s.
      assertThat(service.cancelled).failsWithin(Duration.ofSeconds(12));
      client.shutdownNow();
    }
  }

  @Test
  void earlyCallerGetsARetryableError() throws Exception {
    Status early = exchange();
    assertThat(early.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(early.getDescription()).contains("this store is starting");
    listener.serve(new EndingService());
    assertThat(exchange().isOk()).isTrue();
    assertThat(meters
            .get("quorate.store.network")
            .tags("port", "clients", "direction", "in")
            .counter()
            .count())
        .isPositive();
  }
}
