package io.quorate.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadIoEventLoop;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.Ticker;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.transport.IoThreads;
import io.quorate.gateway.http.HttpConnection;
import io.quorate.gateway.http.HttpPages;
import io.quorate.gateway.http.LateHttp;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.Spool;
import io.quorate.model.HostPort;
import io.quorate.model.KeepAlive;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.store.listen.ListenerHost;
import io.quorate.store.listen.NetworkBytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the life of connections to a client port, with a clock that the test moves. */
class ClientPortTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String PUT =
      "POST /v3/kv/put HTTP/1.1\r\nHost: store\r\nContent-Length: 2\r\n\r\n{}";

  private final AtomicLong skippedNanos = new AtomicLong();
  private final BlockingQueue<StreamObserver<PutResponse>> puts = new LinkedBlockingQueue<>();
  private final LateHttp http = new LateHttp();
  private final SingleThreadIoEventLoop loop = new MovableLoop();
  private Server services;
  private ManagedChannel inside;
  private ListenerHost port;

  /** An event loop whose clock is ahead by {@link #skippedNanos}. */
  private final class MovableLoop extends SingleThreadIoEventLoop {
    MovableLoop() {
      super(
          null,
          new DefaultThreadFactory("test-port", /* daemon= */ true),
          NioIoHandler.newFactory());
    }

    @Override
    public Ticker ticker() {
      return new Ticker() {
        @Override
        public long initialNanoTime() {
          return Ticker.systemTicker().initialNanoTime();
        }

        @Override
        public long nanoTime() {
          return Ticker.systemTicker().nanoTime() + skippedNanos.get();
        }

        @Override
        public void sleep(long delay, TimeUnit unit) throws InterruptedException {
          Ticker.systemTicker().sleep(delay, unit);
        }
      };
    }
  }

  @BeforeEach
  void bind() throws IOException {
    String name = InProcessServerBuilder.generateName();
    services = InProcessServerBuilder.forName(name)
        .addService(new KVGrpc.KVImplBase() {
          @Override
          public void put(PutRequest request, StreamObserver<PutResponse> response) {
            puts.add(response);
          }
        })
        .build()
        .start();
    inside = InProcessChannelBuilder.forName(name).build();
    port = ListenerHost.bindClients(
        (builder, keepAlive) -> builder
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            .channelFactory(() ->
                IoThreads.withKeepAlive(new NioServerSocketChannel(), keepAlive.orElseThrow())),
        HostPort.parse("127.0.0.1:0"),
        Optional.empty(),
        http,
        new ListenerHost.Settings(
            "--listen",
            16 << 20,
            Optional.of(KeepAlive.defaults()),
            new NetworkBytes(new SimpleMeterRegistry(), "clients"),
            List.of()));
  }

  @AfterEach
  void close() {
    port.close();
    inside.shutdownNow();
    services.shutdownNow();
    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private void serve() {
    HttpPages pages = path -> path.equals("/health")
        ? Optional.of(
            CompletableFuture.completedFuture(new HttpPages.Page(200, "text/plain", "well")))
        : Optional.empty();
    RequestMemory memory = new RequestMemory(64 << 20, RequestMemory.DEFAULT_MAX_WAIT);
    http.serve(() -> new HttpConnection(inside, pages, memory));
  }

  /** Serves gRPC with the least memory. A put returns the length of its value as its revision. */
  private ManagedChannel serveGrpc(Spool spool) {
    RequestMemory memory = new RequestMemory(RequestMemory.LEAST_BYTES, TIMEOUT, spool);
    port.serve(new KVGrpc.KVImplBase() {
      @Override
      public void put(PutRequest request, StreamObserver<PutResponse> response) {
        response.onNext(PutResponse.newBuilder()
            .setHeader(
                ResponseHeader.newBuilder().setRevision(request.getValue().size()))
            .build());
        response.onCompleted();
      }
    });
    http.serve(() -> new HttpConnection(inside, path -> Optional.empty(), memory));
    return NettyChannelBuilder.forAddress("127.0.0.1", port.port())
        .usePlaintext()
        .build();
  }

  private static long put(ManagedChannel channel, int bytes) {
    return KVGrpc.newBlockingStub(channel)
        .withDeadlineAfter(TIMEOUT)
        .put(PutRequest.newBuilder()
            .setValue(ByteString.copyFrom(new byte[bytes]))
            .build())
        .getHeader()
        .getRevision();
  }

  @Test
  void messageAboveTheMemoryAndTheWindowArrivesThroughTheSpool(@TempDir Path directory) {
    ManagedChannel channel = serveGrpc(Spool.in(directory));
    try {
      assertThat(put(channel, 15 << 20)).isEqualTo(15 << 20);
      assertThatThrownBy(() -> put(channel, 17 << 20)).hasMessageContaining("exceeds maximum size");
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void fullSpoolRefusesOnlyTheCallThatNeedsIt(@TempDir Path directory) {
    ManagedChannel channel = serveGrpc(new Spool(directory, 1 << 20));
    try {
      assertThatThrownBy(() -> put(channel, 5 << 20)).hasMessageStartingWith("RESOURCE_EXHAUSTED");
      assertThat(put(channel, 3 << 20)).isEqualTo(3 << 20);
    } finally {
      channel.shutdownNow();
    }
  }

  /** Moves the clock, and waits until all timers that are due have run. */
  private void skip(Duration time) {
    skippedNanos.addAndGet(time.toNanos());
    // A timer from another thread could overtake those that are due.
    CompletableFuture<Boolean> last = new CompletableFuture<>();
    loop.execute(() -> {
      var _ = loop.schedule(() -> last.complete(true), 0, TimeUnit.SECONDS);
    });
    assertThat(last.join()).isTrue();
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port());
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    return socket;
  }

  private StreamObserver<PutResponse> sendPut(Socket socket) throws Exception {
    socket.getOutputStream().write(PUT.getBytes(US_ASCII));
    return Objects.requireNonNull(
        puts.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "the put did not arrive");
  }

  private static void respond(StreamObserver<PutResponse> put) {
    put.onNext(PutResponse.getDefaultInstance());
    put.onCompleted();
  }

  /** Reads up to the end of an empty JSON object, or of the connection. */
  private static String response(Socket socket) throws IOException {
    StringBuilder text = new StringBuilder();
    while (!text.toString().endsWith("{}")) {
      int next = socket.getInputStream().read();
      if (next < 0) {
        break;
      }
      text.append((char) next);
    }
    return text.toString();
  }

  @Test
  void httpConnectionLastsWhileItIsUsedAndEndsWhenItIsIdle() throws Exception {
    serve();
    try (Socket socket = connect()) {
      for (Duration running :
          List.of(Duration.ofMinutes(3), Duration.ofHours(1), Duration.ofDays(30))) {
        StreamObserver<PutResponse> put = sendPut(socket);
        skip(running);
        respond(put);
        assertThat(response(socket)).as("after %s", running).startsWith("HTTP/1.1 200");
      }
      // The idle time starts when the loop has noticed that the response is written.
      skip(Duration.ZERO);
      skip(Duration.ofMinutes(6));
      assertThat(response(socket)).isEmpty();
    }
  }

  @Test
  void connectionThatNeverCompletesTheHttp2PrefaceEnds() throws Exception {
    serve();
    try (Socket socket = connect()) {
      socket.getOutputStream().write("PRI * HTTP/2.0".getBytes(US_ASCII));
      assertThat(socket.getInputStream().read())
          .as("first byte of the server's settings")
          .isNotNegative();
      // Silence is counted in ticks. The default keepalive closes a connection after 10 s.
      for (int i = 0; i < 22; i++) {
        skip(Duration.ofMillis(500));
      }
      assertThat(socket.getInputStream().readAllBytes()).isNotEmpty();
    }
  }

  @Test
  void stoppingPortCompletesTheRunningRequest() throws Exception {
    serve();
    try (Socket socket = connect()) {
      StreamObserver<PutResponse> put = sendPut(socket);
      CompletableFuture<Void> stopping = new CompletableFuture<>();
      port.onStop(() -> stopping.complete(null));
      CompletableFuture<Void> stopped = CompletableFuture.runAsync(
          () -> port.close(TIMEOUT.multipliedBy(2)), Thread.ofPlatform().daemon()::start);
      assertThat(stopping).succeedsWithin(TIMEOUT);
      Awaitility.await().atMost(TIMEOUT).until(this::refusesConnections);
      skip(Duration.ofSeconds(2));
      respond(put);
      assertThat(response(socket)).startsWith("HTTP/1.1 200").contains("connection: close");
      assertThat(stopped).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void stoppedPortClosesAConnectionWhoseRequestTimesOut() throws Exception {
    serve();
    try (Socket socket = connect()) {
      var _ = sendPut(socket);
      port.close(Duration.ZERO);
      assertThat(response(socket)).isEmpty();
    }
  }

  private boolean refusesConnections() {
    try {
      connect().close();
      return false;
    } catch (IOException refused) {
      return true;
    }
  }

  @Test
  void grpcClientsSeeNoReadyConnectionBeforeThePortServes() {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port.port()).usePlaintext().build();
    try {
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(
              () -> channel.getState(true),
              state ->
                  state == ConnectivityState.READY || state == ConnectivityState.TRANSIENT_FAILURE);
      assertThat(channel.getState(false)).isEqualTo(ConnectivityState.TRANSIENT_FAILURE);
      serve();
      Awaitility.await().atMost(TIMEOUT).until(() -> {
        channel.resetConnectBackoff();
        return channel.getState(true) == ConnectivityState.READY;
      });
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void pagesAndJsonAreServedOverHttp2() throws Exception {
    serve();
    Channel connection = new Bootstrap()
        .group(loop)
        .channel(NioSocketChannel.class)
        .handler(new ChannelInitializer<Channel>() {
          @Override
          protected void initChannel(Channel channel) {
            channel
                .pipeline()
                .addLast(
                    Http2FrameCodecBuilder.forClient().build(),
                    new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
          }
        })
        .connect("127.0.0.1", port.port())
        .sync()
        .channel();
    CompletableFuture<String> running =
        request(connection, HttpMethod.POST, "/v3/kv/put", "{}" + " ".repeat(100_000));
    assertThat(request(connection, HttpMethod.GET, "/health", ""))
        .succeedsWithin(TIMEOUT)
        .isEqualTo("200 well");
    assertThat(request(connection, HttpMethod.HEAD, "/health", ""))
        .succeedsWithin(TIMEOUT)
        .isEqualTo("200 ");
    assertThat(request(connection, HttpMethod.GET, "/other", "").get(60, TimeUnit.SECONDS))
        .startsWith("404 ");
    assertThat(request(connection, HttpMethod.POST, "/v3/kv/put", "{").get(60, TimeUnit.SECONDS))
        .startsWith("400 ");
    assertThat(request(connection, HttpMethod.POST, "/v3/kv/put", " ".repeat(5 << 20))
            .get(60, TimeUnit.SECONDS))
        .startsWith("413 ");
    respond(Objects.requireNonNull(puts.poll(60, TimeUnit.SECONDS)));
    assertThat(running).succeedsWithin(TIMEOUT).isEqualTo("200 {}");
  }

  /** Sends a request on a new stream, and returns status and body. */
  private static CompletableFuture<String> request(
      Channel connection, HttpMethod method, String path, String body) throws InterruptedException {
    CompletableFuture<String> result = new CompletableFuture<>();
    Channel stream = new Http2StreamChannelBootstrap(connection).open().sync().getNow();
    stream
        .pipeline()
        .addLast(
            new Http2StreamFrameToHttpObjectCodec(/* isServer= */ false),
            new HttpObjectAggregator(1 << 20),
            new SimpleChannelInboundHandler<FullHttpResponse>() {
              @Override
              protected void channelRead0(ChannelHandlerContext ctx, FullHttpResponse response) {
                result.complete(
                    response.status().code() + " " + response.content().toString(US_ASCII));
              }
            });
    var _ = stream.writeAndFlush(new DefaultFullHttpRequest(
        HttpVersion.HTTP_1_1, method, path, Unpooled.copiedBuffer(body, US_ASCII)));
    return result;
  }
}
