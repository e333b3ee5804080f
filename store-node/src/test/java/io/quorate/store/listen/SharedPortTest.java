package io.quorate.store.listen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.IoThreads;
import io.quorate.client.transport.LoopChannel;
import io.quorate.client.transport.TransportConfig;
import io.quorate.gateway.http.LateHttp;
import io.quorate.gateway.http.Protocols;
import io.quorate.gateway.http.SharedPort;
import io.quorate.model.HostPort;
import io.quorate.model.KeepAlive;
import io.quorate.proto.MembersRequest;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.PlacementMember;
import io.quorate.proto.PlacementServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedPortTest {
  /** Responds with the name of its thread. */
  private static final class ThreadNames extends PlacementServiceGrpc.PlacementServiceImplBase {
    @Override
    public void members(MembersRequest request, StreamObserver<MembersResponse> out) {
      out.onNext(MembersResponse.newBuilder()
          .addMembers(
              PlacementMember.newBuilder().setAddress(Thread.currentThread().getName()))
          .build());
      out.onCompleted();
    }
  }

  private static String servingThread(LoopChannel channel) {
    return PlacementServiceGrpc.newBlockingStub(channel.channel())
        .withDeadlineAfter(1, TimeUnit.MINUTES)
        .members(MembersRequest.getDefaultInstance())
        .getMembers(0)
        .getAddress();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void addressServesOnlyItsProtocols(boolean grpc) throws IOException {
    Protocols protocols = new Protocols(grpc, /* http= */ !grpc, /* json= */ true);
    try (IoThreads loop = new IoThreads(1, "port");
        ListenerHost port = ListenerHost.bindShared(
            loop,
            List.of(new ListenAddress(new HostPort("127.0.0.1", 0), Optional.empty(), protocols)),
            SharedPort.ofPeers(loop, loop),
            settings());
        ChannelFactory channels =
            new ChannelFactory(TransportConfig.defaults().withKeepAlive(Duration.ZERO), "client");
        Socket http = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
      port.placement().set(new ThreadNames().bindService().getMethods());
      http.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

      assertThat(http.getInputStream().read()).isEqualTo(grpc ? -1 : 'H');
      assertThat(catchThrowable(
                  () -> servingThread(channels.open(new Endpoint("127.0.0.1", port.port()))))
              == null)
          .isEqualTo(grpc);
    }
  }

  private static ListenerHost.Settings settings() {
    return new ListenerHost.Settings(
        "--listen",
        1 << 20,
        Optional.of(KeepAlive.defaults()),
        new NetworkBytes(new SimpleMeterRegistry(), "clients"),
        List.of());
  }

  @Test
  void placementDriverRespondsBeforeTheStoreServesAndWhileItIsBlocked() {
    LateHttp http = new LateHttp();
    CompletableFuture<Void> blocked = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    try (IoThreads store = new IoThreads(1, "store");
        IoThreads pd = new IoThreads(1, "pd");
        ListenerHost port = ListenerHost.bindShared(
            store,
            List.of(new ListenAddress(new HostPort("127.0.0.1", 0), Optional.empty())),
            SharedPort.ofClients(pd, http),
            settings());
        ChannelFactory channels =
            new ChannelFactory(TransportConfig.defaults().withKeepAlive(Duration.ZERO), "client")) {
      port.placement().set(new ThreadNames().bindService().getMethods());
      Endpoint address = new Endpoint("127.0.0.1", port.port());
      LoopChannel marked = channels.openToPlacement(address, channels.loop());

      assertThat(servingThread(marked)).startsWith("pd");
      assertThatThrownBy(() -> servingThread(channels.open(address)))
          .hasMessageContaining("UNAVAILABLE");
      http.serve(ChannelInboundHandlerAdapter::new);
      assertThat(servingThread(channels.open(address))).startsWith("store");

      store.next().execute(() -> {
        blocked.complete(null);
        released.join();
      });
      blocked.join();
      try {
        assertThat(servingThread(marked)).startsWith("pd");
      } finally {
        released.complete(null);
      }
    }
  }
}
