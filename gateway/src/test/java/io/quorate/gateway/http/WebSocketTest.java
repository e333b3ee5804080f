package io.quorate.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the limits of a WebSocket without a network, with a service that reads when told to. */
class WebSocketTest {
  private final RequestMemory memory =
      new RequestMemory(RequestMemory.LEAST_BYTES * 4, RequestMemory.DEFAULT_MAX_WAIT);
  private final MemoryPool requests = memory.pool(RequestMemory.Part.CALLS);
  private final EmbeddedChannel client = new EmbeddedChannel(
      new WebSocket13FrameEncoder(/* maskPayload= */ true),
      new WebSocket13FrameDecoder(
          /* expectMaskedFrames= */ false, /* allowExtensions= */ false, 1 << 20));
  private final Server server;
  private final ManagedChannel services;
  private final EmbeddedChannel connection;
  private @Nullable ServerCallStreamObserver<LeaseKeepAliveResponse> call;
  private boolean cancelled;

  WebSocketTest() throws IOException {
    String name = InProcessServerBuilder.generateName();
    server = InProcessServerBuilder.forName(name)
        .directExecutor()
        .addService(new Echo())
        .build()
        .start();
    services = InProcessChannelBuilder.forName(name).directExecutor().build();
    connection = new EmbeddedChannel(
        new HttpServerCodec(),
        new HttpMemoryHandler(memory),
        new HttpObjectAggregator(1000),
        new HttpConnection(services, path -> Optional.empty(), memory));
    connection.writeInbound(text("""
        GET /v3/lease/keepalive HTTP/1.1\r
        Connection: keep-alive, Upgrade\r
        Upgrade: websocket\r
        Sec-WebSocket-Version: 13\r
        Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
        \r
        """));
    ByteBuf response = connection.readOutbound();
    assertThat(response.toString(UTF_8)).contains(" 101 ", "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");
    response.release();
  }

  private final class Echo extends LeaseGrpc.LeaseImplBase {
    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> responses) {
      call = (ServerCallStreamObserver<LeaseKeepAliveResponse>) responses;
      call.disableAutoRequest();
      return new StreamObserver<>() {
        @Override
        public void onNext(LeaseKeepAliveRequest request) {
          responses.onNext(
              LeaseKeepAliveResponse.newBuilder().setID(request.getID()).build());
        }

        @Override
        public void onError(Throwable failure) {
          cancelled = true;
        }

        @Override
        public void onCompleted() {
          responses.onCompleted();
        }
      };
    }
  }

  @AfterEach
  void nothingStaysReserved() {
    connection.finishAndReleaseAll();
    client.finishAndReleaseAll();
    assertThat(cancelled).isTrue();
    assertThat(requests.used()).isZero();
    assertThat(memory.pool(RequestMemory.Part.RESPONSES).used()).isZero();
    services.shutdownNow();
    server.shutdownNow();
  }

  private static ByteBuf text(String text) {
    return Unpooled.copiedBuffer(text, UTF_8);
  }

  private void send(WebSocketFrame frame) {
    client.writeOutbound(frame);
    for (ByteBuf bytes = client.readOutbound(); bytes != null; bytes = client.readOutbound()) {
      if (connection.isOpen()) {
        connection.writeInbound(bytes);
      } else {
        bytes.release();
      }
    }
  }

  private void serve(int count) {
    Objects.requireNonNull(call).request(count);
  }

  private List<String> received() {
    connection.runPendingTasks();
    for (Object bytes = connection.readOutbound();
        bytes != null;
        bytes = connection.readOutbound()) {
      client.writeInbound(bytes);
    }
    List<String> frames = new ArrayList<>();
    for (WebSocketFrame frame = client.readInbound(); frame != null; frame = client.readInbound()) {
      frames.add(
          frame instanceof CloseWebSocketFrame close
              ? "close " + close.statusCode()
              : (frame instanceof PongWebSocketFrame ? "pong " : "")
                  + frame.content().toString(UTF_8));
      frame.release();
    }
    return frames;
  }

  @Test
  void theConnectionIsNotReadWhileMessagesWait() {
    send(new TextWebSocketFrame("{\"ID\":1}"));
    send(new TextWebSocketFrame("{\"ID\":2} {\"ID\":3}"));
    assertThat(connection.config().isAutoRead()).isFalse();
    assertThat(requests.used()).isPositive();

    serve(4);
    assertThat(received())
        .containsExactly(
            "{\"result\":{\"ID\":\"1\"}}",
            "{\"result\":{\"ID\":\"2\"}}",
            "{\"result\":{\"ID\":\"3\"}}");
    assertThat(connection.config().isAutoRead()).isTrue();
    assertThat(requests.used()).isZero();
  }

  @Test
  void aFragmentStaysReservedAcrossAPing() {
    serve(2);
    send(new TextWebSocketFrame(false, 0, "{\"ID\":" + " ".repeat(50_000)));
    send(new PingWebSocketFrame(text("hello")));
    assertThat(received()).containsExactly("pong hello");
    assertThat(requests.used()).isGreaterThan(50_000);

    send(new ContinuationWebSocketFrame(true, 0, "7}"));
    assertThat(received()).containsExactly("{\"result\":{\"ID\":\"7\"}}");
    assertThat(requests.used()).isZero();
  }

  @Test
  void aMessageHasTheLimitOfABody() {
    send(new TextWebSocketFrame(false, 0, " ".repeat(BodyLimits.of(memory).bytes())));
    send(new ContinuationWebSocketFrame(true, 0, "{}"));
    assertClosed(WebSocketCloseStatus.MESSAGE_TOO_BIG);
  }

  @Test
  void aMessageWithoutMemoryEndsTheConnection() {
    long others = requests.limit();
    requests.add(others);
    send(new TextWebSocketFrame("{}"));
    requests.release(others);
    assertClosed(WebSocketCloseStatus.TRY_AGAIN_LATER);
  }

  @Test
  void aCloseIsConfirmed() {
    send(new CloseWebSocketFrame());
    assertClosed(WebSocketCloseStatus.NORMAL_CLOSURE);
  }

  @Test
  void anInvalidRequestEndsTheStreamWithItsError() {
    serve(1);
    send(new TextWebSocketFrame("{\"ID\":true}"));
    assertThat(received())
        .satisfiesExactly(
            error -> assertThat(error).contains("\"code\":3", "invalid value for int64 field ID"),
            close -> assertThat(close).isEqualTo("close 1000"));
  }

  private void assertClosed(WebSocketCloseStatus status) {
    assertThat(received()).containsExactly("close " + status.code());
    connection.advanceTimeBy(1, TimeUnit.SECONDS);
    connection.runPendingTasks();
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void aPageOfAnotherSiteCannotUseTheCookie() {
    HttpHeaders headers =
        new DefaultHttpHeaders().add("Host", "db:2379").add("Cookie", "a=b; token=secret");
    assertThat(token(headers)).isEqualTo("secret");
    assertThat(token(headers.set("Origin", "https://db:2379"))).isEqualTo("secret");
    assertThat(token(headers.set("Origin", "https://other.db:2379"))).isEmpty();
    assertThat(token(headers.set("Sec-WebSocket-Protocol", "Bearer, own"))).isEqualTo("own");
  }

  private static String token(HttpHeaders headers) {
    return WebSocketHandshake.callHeaders(headers).get("Authorization", "");
  }
}
