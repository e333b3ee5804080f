package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.ClientConfig;
import io.quorate.model.HostPort;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.store.GatewayNode;
import io.quorate.store.StoreLimits;
import io.quorate.store.StoreStartException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests etcd's API in a gateway process without data, with three stores and four regions. */
class GatewayNodeIT {
  private static final long TIMEOUT_SECONDS = 60;

  private static EmbeddedCluster cluster;
  private static GatewayNode gateway;
  private static ManagedChannel channel;

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder().splitKeys("f", "m", "t").start();
    gateway = GatewayNode.start(setup("127.0.0.1:0"), new SimpleMeterRegistry());
    channel = NettyChannelBuilder.forTarget(gateway.address()).usePlaintext().build();
  }

  @AfterAll
  static void stop() {
    channel.shutdownNow();
    gateway.close();
    cluster.close();
  }

  private static GatewayNode.Setup setup(String listen) {
    return new GatewayNode.Setup(
        HostPort.parse(listen),
        Optional.empty(),
        Optional.empty(),
        ClientConfig.of(cluster.pdAddresses()),
        StoreLimits.defaults().messageBytes(),
        Duration.ofMinutes(10),
        Optional.empty());
  }

  private static PutResponse put(String key) {
    return KVGrpc.newBlockingStub(channel)
        .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  @Test
  void itReadsAndWritesInAllRegions() {
    long last = 0;
    for (String key : new String[] {"a/own", "g/own", "n/own", "u/own"}) {
      PutResponse put = put(key);
      assertThat(put.getHeader().getRevision()).isGreaterThan(last);
      last = put.getHeader().getRevision();
    }
    ByteString everything = ByteString.copyFrom(new byte[1]);
    RangeResponse all = KVGrpc.newBlockingStub(channel)
        .range(
            RangeRequest.newBuilder().setKey(everything).setRangeEnd(everything).build());
    assertThat(all.getKvsList())
        .extracting(kv -> kv.getKey().toStringUtf8())
        .contains("a/own", "g/own", "n/own", "u/own");
    assertThat(all.getHeader().getRevision()).isGreaterThanOrEqualTo(last);
  }

  @Test
  void itWatches() throws InterruptedException {
    BlockingQueue<WatchResponse> reported = new LinkedBlockingQueue<>();
    StreamObserver<WatchRequest> watch = WatchGrpc.newStub(channel).watch(new StreamObserver<>() {
      @Override
      public void onNext(WatchResponse response) {
        reported.add(response);
      }

      @Override
      public void onError(Throwable failure) {}

      @Override
      public void onCompleted() {}
    });
    watch.onNext(WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("w/own")))
        .build());
    assertThat(reported.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS).getCreated()).isTrue();
    long revision = put("w/own").getHeader().getRevision();
    WatchResponse event = reported.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertThat(event.getEvents(0).getKv().getModRevision()).isEqualTo(revision);
    watch.onCompleted();
  }

  @Test
  void itSpeaksHttpOnTheSamePort() throws Exception {
    HttpResponse<String> health = HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create("http://" + gateway.address() + "/health"))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(health.statusCode()).isEqualTo(200);
    assertThat(health.body()).contains("\"health\":\"true\"");
  }

  @Test
  void portInUseIsReported() {
    assertThatThrownBy(() -> GatewayNode.start(setup(gateway.address()), new SimpleMeterRegistry()))
        .isInstanceOf(StoreStartException.class)
        .hasMessageContaining("cannot listen on " + gateway.address());
  }
}
