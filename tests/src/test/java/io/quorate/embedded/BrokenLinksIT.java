package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.client.relay.RelayInterceptor;
import io.quorate.client.relay.RelayProtocol;
import io.quorate.client.watch.Watch;
import io.quorate.health.ClusterHealth;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.model.StoreId;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.RaftTransportGrpc;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.region.engine.StoreEngineConfig;
import io.quorate.soak.network.LinkFault;
import io.quorate.soak.network.LocalProcesses;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests three stores with users, whose links break one at a time. Store 1 leads the only region.
 */
class BrokenLinksIT {
  private static final Bytes KEY = Bytes.utf8("app/key");
  private static final LocalProcesses PROCESSES = new LocalProcesses();
  private static final Map<String, MeterRegistry> METERS = new ConcurrentHashMap<>();
  private static EmbeddedCluster cluster;
  private static ManagedChannel second;

  @BeforeAll
  static void start() throws Exception {
    cluster = EmbeddedCluster.builder()
        .clusterKey(ClusterKey.random())
        .storeStarter((config, metrics) -> {
          METERS.put(config.dataDir().getFileName().toString(), metrics);
          return PROCESSES.startStore(config, metrics, StoreEngineConfig.defaults());
        })
        .start();
    PROCESSES.listen("pd", cluster.pdAddresses());
    second = channelTo(cluster.storeAddress(2)).build();
    Users.addRoot(cluster);
    Users.add(cluster, "alice", "READWRITE");
  }

  @BeforeEach
  void moveLeaderToFirstStore() {
    eventually().ignoreExceptions().until(() -> {
      var region = cluster.client().placement().listRegions().join().get(0);
      if (region.leader().orElseThrow().store().value() == 1) {
        return true;
      }
      cluster
          .client()
          .placement()
          .admin()
          .transferLeader(region.region().id(), new StoreId(1))
          .join();
      return false;
    });
  }

  @AfterEach
  void heal() {
    PROCESSES.network().heal();
  }

  @AfterAll
  static void stop() {
    second.shutdownNow();
    cluster.close();
    PROCESSES.close();
  }

  private static ManagedChannelBuilder<?> channelTo(String address) {
    return Grpc.newChannelBuilder(address, InsecureChannelCredentials.create());
  }

  private static ConditionFactory eventually() {
    return Awaitility.await().atMost(Duration.ofSeconds(60));
  }

  private static void cut(String one, String... others) {
    List.of(others).forEach(other -> LinkFault.CUT.inject(PROCESSES.network(), one, other));
  }

  private static KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(second).withDeadlineAfter(30, TimeUnit.SECONDS);
  }

  private static void putAtSecond(String key, String value) {
    kv().put(PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(value))
        .build());
  }

  private static double callsThroughThird() {
    return Objects.requireNonNull(METERS.get("store-3"))
        .get("quorate.store.relay.calls")
        .gauge()
        .value();
  }

  private static int healthOfSecond() throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create("http://" + cluster.storeAddress(2) + "/health"))
                .build(),
            HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  /**
   * Returns what a watch that requires a leader receives at store 2: "created", values, and the
   * text of its error.
   */
  private static Queue<String> watchAtSecond(String key) {
    Queue<String> received = new ConcurrentLinkedQueue<>();
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    WatchGrpc.newStub(second)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .watch(new StreamObserver<>() {
          @Override
          public void onNext(WatchResponse response) {
            if (response.getCreated()) {
              received.add("created");
            }
            response
                .getEventsList()
                .forEach(event -> received.add(event.getKv().getValue().toStringUtf8()));
          }

          @Override
          public void onError(Throwable failure) {
            received.add(failure.getMessage());
          }

          @Override
          public void onCompleted() {
            received.add("completed");
          }
        })
        .onNext(WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
            .build());
    eventually().until(() -> received.contains("created"));
    return received;
  }

  @Test
  void aStoreServesThroughTheThirdOneAndReportsWhenThatFailsToo() throws Exception {
    Queue<String> watch = watchAtSecond("a");
    putAtSecond("a", "before");
    cut("store-2", "store-1");
    LinkFault.ONE_WAY.inject(PROCESSES.network(), "store-2", "pd");
    putAtSecond("a", "during");
    eventually()
        .untilAsserted(() -> assertThat(watch).containsExactly("created", "before", "during"));
    eventually().until(() -> healthOfSecond() == 200);
    assertThat(callsThroughThird()).isPositive();

    PROCESSES.network().heal();
    cut("store-2", "store-1", "store-3");
    eventually().until(() -> healthOfSecond() == 503);
    eventually().until(() -> watch.contains("UNAVAILABLE: etcdserver: no leader"));

    PROCESSES.network().heal();
    putAtSecond("a", "after");
    eventually().until(() -> healthOfSecond() == 200);
    eventually().until(() -> callsThroughThird() == 0);
  }

  @Test
  void aClientKeepsItsIdentityThroughARelay() throws Exception {
    Users.enable(cluster);
    ClientConfig config = ClientConfig.of(cluster.pdAddresses())
        .withCredentials(Credentials.user("alice", "secret"))
        .withTimeouts(Duration.ofSeconds(30), Duration.ofSeconds(2));
    Queue<Bytes> values = new ConcurrentLinkedQueue<>();
    Bytes large = Bytes.utf8("v".repeat(1 << 20));
    try (QuorateClient alice = QuorateClient.open(PROCESSES.client("alice", config));
        Watch watch = alice.watch(
            KEY,
            update -> update.events().forEach(event -> values.add(event.kv().value())))) {
      watch.started().join();
      alice.blocking().put(KEY, Bytes.utf8("before"));
      cut("alice", "store-1", "pd");
      alice.blocking().put(KEY, large);
      assertThat(alice.placement().listRegions().join()).hasSize(1);
      assertThatThrownBy(() -> alice.blocking().put(Bytes.utf8("other"), large))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("permission denied");
      eventually()
          .untilAsserted(() -> assertThat(values).containsExactly(Bytes.utf8("before"), large));
      assertThatThrownBy(
              () -> relay(cluster.pdAddresses(), PlacementServiceGrpc.getListStoresMethod()))
          .as("a caller without a token gets nothing of the relay's rights")
          .hasMessageContaining("invalid auth token");
    } finally {
      Users.administer(cluster, "as_user: 'root' disable {}");
    }
  }

  @Test
  void aLeaderBehindAClosedClientPortHandsOver() {
    ClientConfig config = ClientConfig.of(cluster.pdAddresses())
        .withTimeouts(Duration.ofSeconds(60), Duration.ofSeconds(2));
    PROCESSES.network().closePort(HostPort.parse(cluster.storeAddress(1)).port(), any -> true);

    try (QuorateClient client = QuorateClient.open(PROCESSES.client("outside", config))) {
      client.blocking().put(Bytes.utf8("closed"), KEY);
      eventually().until(() -> problems().contains("check its client port"));
    }
    PROCESSES.network().heal();
    eventually().until(() -> !problems().contains("check its client port"));
  }

  private static String problems() {
    return new ClusterHealth(cluster.client().placement().stores().join(), List.of())
        .problems()
        .toString();
  }

  @Test
  void aStoreWithoutPlacementDriverReportsItsStatusToUsers() throws Exception {
    Users.enable(cluster);
    try {
      Metadata token = new Metadata();
      token.put(
          Callers.TOKEN,
          AuthGrpc.newBlockingStub(second)
              .authenticate(AuthenticateRequest.newBuilder()
                  .setName("alice")
                  .setPassword("secret")
                  .build())
              .getToken());
      eventually().ignoreExceptions().until(() -> statusOfSecond(token).getLeader() != 0);
      cut("store-2", "pd", "store-1", "store-3");

      eventually()
          .untilAsserted(() ->
              assertThat(statusOfSecond(token).getErrorsList()).contains("etcdserver: no leader"));
      assertThatThrownBy(() -> statusOfSecond(new Metadata()))
          .hasMessageContaining("user name is empty");
    } finally {
      PROCESSES.network().heal();
      Users.administer(cluster, "as_user: 'root' disable {}");
    }
    eventually().until(() -> healthOfSecond() == 200);
  }

  private static StatusResponse statusOfSecond(Metadata headers) {
    return MaintenanceGrpc.newBlockingStub(second)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .withDeadlineAfter(30, TimeUnit.SECONDS)
        .status(StatusRequest.getDefaultInstance());
  }

  @Test
  void aClientPortForwardsOnlyClientMethodsToClientPorts() {
    assertThat(relay(cluster.pdAddresses(), PlacementServiceGrpc.getListStoresMethod()))
        .isNotEmpty();
    assertThatThrownBy(() -> relay(cluster.storePeerAddress(1), RelayProtocol.PING))
        .hasMessageContaining("no address of this cluster");
    for (MethodDescriptor<?, ?> method : List.of(
        RaftTransportGrpc.getExchangeMethod(),
        PlacementServiceGrpc.getJoinStoreMethod(),
        RelayProtocol.FORWARD)) {
      assertThatThrownBy(() -> relay(cluster.pdAddresses(), method))
          .hasMessageContaining("does not forward the method");
    }
  }

  /** Sends an empty request without a token through the client port of store 3. */
  private static byte[] relay(String target, MethodDescriptor<?, ?> method) {
    ManagedChannel channel = channelTo(cluster.storeAddress(3))
        .intercept(new RelayInterceptor(target))
        .build();
    try {
      return ClientCalls.blockingUnaryCall(
          channel,
          RelayProtocol.opaque(method.getFullMethodName()),
          CallOptions.DEFAULT,
          new byte[0]);
    } finally {
      channel.shutdownNow();
    }
  }
}
