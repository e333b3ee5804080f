package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests clients that send large bursts or do not read their responses. The small store must still
 * serve other clients.
 */
class UnreadResponsesIT {
  private static final long MEMORY = 32 << 20;
  private static final int VALUE_BYTES = 1_000_000;
  private static final int KEYS = 10;

  /**
   * Each unread response keeps two values in memory, so these exceed the memory for large ranges.
   */
  private static final int STALLED = 8;

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String HTTP_OK = "HTTP/1.1 200";

  private static SimpleMeterRegistry meters;
  private static EmbeddedCluster cluster;

  @BeforeAll
  static void start() {
    meters = new SimpleMeterRegistry();
    cluster = EmbeddedCluster.builder()
        .stores(1)
        .storeMeters(() -> meters)
        .configureStores(config -> config.withBounds(
            config.cacheBytes(), config.limits().withMemory(MEMORY, Duration.ofMillis(300))))
        .start();
    for (int i = 0; i < KEYS; i++) {
      var _ = cluster
          .client()
          .put(Bytes.utf8("large/" + i), Bytes.wrap(new byte[VALUE_BYTES]))
          .join();
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void allMemoryIsGivenBack() {
    Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> IdleAccounts.assertEmpty(meters));
  }

  private static ManagedChannel connect() {
    return NettyChannelBuilder.forTarget(cluster.storeAddress(1))
        .usePlaintext()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  private static RangeRequest large() {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("large/"))
        .setRangeEnd(ByteString.copyFromUtf8("large0"))
        .build();
  }

  private static double refusals() {
    return meters
        .get("quorate.request.memory.refusals")
        .tag("part", "large ranges")
        .functionCounter()
        .count();
  }

  private static double used(String part) {
    Gauge gauge = meters.get("quorate.request.memory.used").tag("part", part).gauge();
    return gauge.value();
  }

  /**
   * Checks that other clients are served meanwhile, and that the stalled ones lose their memory.
   * The responses to the stalled clients must have begun, so that they hold it.
   */
  private static void othersAreServedUntilTheStalledLoseTheirMemory() {
    ManagedChannel other = connect();
    try {
      Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> {
        assertThat(KVGrpc.newBlockingStub(other).range(large()).getKvsCount()).isEqualTo(KEYS);
        assertThat(used("large ranges")).isLessThan(STALLED * VALUE_BYTES);
      });
    } finally {
      other.shutdownNow();
    }
  }

  /** A large range whose client requests no messages, and so reads nothing. */
  private static final class StalledCall extends ClientCall.Listener<RangeResponse> {
    private final ClientCall<RangeRequest, RangeResponse> call;
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Status.Code> end = new CompletableFuture<>();

    StalledCall(ManagedChannel channel) {
      call = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
      call.start(this, new Metadata());
      call.sendMessage(large());
      call.halfClose();
    }

    /** gRPC reports the end of a call only after the client has read what had arrived. */
    CompletableFuture<Status.Code> readToEnd() {
      call.request(1);
      return end;
    }

    @Override
    public void onHeaders(Metadata headers) {
      begun.complete(null);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      begun.complete(null);
      end.complete(status.getCode());
    }
  }

  @Test
  void clientThatDoesNotReadItsResponseIsDisconnected() {
    double earlierRefusals = refusals();
    ManagedChannel channel = connect();
    try {
      List<StalledCall> stalled =
          Stream.generate(() -> new StalledCall(channel)).limit(STALLED).toList();
      stalled.forEach(call -> assertThat(call.begun).succeedsWithin(TIMEOUT));

      othersAreServedUntilTheStalledLoseTheirMemory();

      assertThat(refusals()).as("the memory was used up").isGreaterThan(earlierRefusals);
      stalled.forEach(call ->
          assertThat(call.readToEnd()).succeedsWithin(TIMEOUT).isEqualTo(Status.Code.UNAVAILABLE));
    } finally {
      channel.shutdownNow();
    }
  }

  /** Sends a request over HTTP and does not read the response. */
  private static Socket post(String path, String body) throws IOException {
    HostPort store = HostPort.parse(cluster.storeAddress(1));
    Socket socket = new Socket();
    socket.setReceiveBufferSize(4096);
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    socket.connect(new InetSocketAddress(store.host(), store.port()));
    socket
        .getOutputStream()
        .write(("POST " + path + " HTTP/1.1\r\nHost: store\r\nContent-Length: " + body.length()
                + "\r\n\r\n" + body)
            .getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  /**
   * Unread JSON also fills the memory for answers. Other ranges wait for that memory first, so the
   * store can disconnect these clients before the memory for large ranges refuses anything.
   */
  @Test
  void httpClientThatDoesNotReadItsResponseIsDisconnected() throws Exception {
    List<Socket> stalled = new ArrayList<>();
    try {
      for (int i = 0; i < STALLED; i++) {
        stalled.add(post("/v3/kv/range", JsonFormat.printer().print(large())));
      }
      for (Socket each : stalled) {
        assertThat(each.getInputStream().readNBytes(HTTP_OK.length()))
            .asString(StandardCharsets.US_ASCII)
            .isEqualTo(HTTP_OK);
      }

      othersAreServedUntilTheStalledLoseTheirMemory();

      assertThat(stalled).anyMatch(UnreadResponsesIT::endsEarly);
    } finally {
      for (Socket each : stalled) {
        each.close();
      }
    }
  }

  /** Reads on, and returns whether the store has closed the connection before the last value. */
  private static boolean endsEarly(Socket socket) {
    try {
      return socket.getInputStream().readNBytes(KEYS * VALUE_BYTES).length < KEYS * VALUE_BYTES;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void httpWatchersThatReadNothingHoldTheirShareOnly() throws Exception {
    List<Socket> watchers = new ArrayList<>();
    try {
      for (int i = 0; i < 20; i++) {
        // "watched" in base64 is the key.
        watchers.add(post("/v3/watch", "{\"create_request\":{\"key\":\"d2F0Y2hlZA==\"}}"));
      }
      for (int i = 0; i < 20; i++) {
        var _ = cluster
            .client()
            .put(Bytes.utf8("watched"), Bytes.wrap(new byte[VALUE_BYTES]))
            .join();
        assertThat(used("watch events")).isLessThan(MEMORY / 100 * 8 + 1);
      }
    } finally {
      for (Socket each : watchers) {
        each.close();
      }
    }
  }

  @Test
  void fiftyClientsPutLargeValuesAtOnce() {
    List<CompletableFuture<Void>> clients = IntStream.range(0, 50)
        .mapToObj(i -> CompletableFuture.runAsync(
            () -> putUntilAccepted("storm/" + i), task -> new Thread(task).start()))
        .toList();
    // A client with small requests is served at the same time.
    while (clients.stream().anyMatch(client -> !client.isDone())) {
      assertThat(cluster.client().get(Bytes.utf8("small")).join()).isEmpty();
    }
    clients.forEach(CompletableFuture::join);
    assertThat(cluster
            .client()
            .count(io.quorate.model.KeyRange.prefix(Bytes.utf8("storm/")))
            .join())
        .isEqualTo(50);
  }

  private static void putUntilAccepted(String key) {
    PutRequest put = PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
        .build();
    ManagedChannel channel = connect();
    try {
      Awaitility.await().atMost(TIMEOUT).until(() -> {
        try {
          var _ = KVGrpc.newBlockingStub(channel).put(put);
          return true;
        } catch (StatusRuntimeException refused) {
          assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
          return false;
        }
      });
    } finally {
      channel.shutdownNow();
    }
  }
}
