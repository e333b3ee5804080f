package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.BlockingClient;
import io.quorate.client.ClientConfig;
import io.quorate.client.DeleteOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.placement.Located;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.etcd.AlarmMember;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmType;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.raft.storage.DiskSpace;
import io.quorate.raft.storage.SpaceConfig;
import io.quorate.store.GatewayNode;
import io.quorate.store.StoreLimits;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests three stores and two regions. The test sets the free space of each disk. */
class FullDiskIT {
  private static final long GB = 1L << 30;
  private static final String NO_SPACE = "etcdserver: mvcc: database space exceeded";
  private static final Map<Path, Long> AVAILABLE = new ConcurrentHashMap<>();

  private static EmbeddedCluster cluster;
  private static BlockingClient client;
  private static ManagedChannel first;

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder()
        .splitKeys("m")
        .configureStores(config -> config.withSpace(SpaceConfig.defaults()
            .withReader(data -> new DiskSpace(
                100 * GB, AVAILABLE.getOrDefault(data.getName(data.getNameCount() - 2), 50 * GB)))))
        .start();
    client = cluster.client().blocking();
    first =
        NettyChannelBuilder.forTarget(cluster.storeAddress(1)).usePlaintext().build();
  }

  @AfterAll
  static void stop() {
    first.shutdownNow();
    cluster.close();
  }

  @AfterEach
  void freeSpace() {
    AVAILABLE.clear();
    Awaitility.await().atMost(Duration.ofSeconds(20)).ignoreExceptions().until(() -> {
      client.put(key("a/room"), key("v"));
      client.put(key("z/room"), key("v"));
      return true;
    });
  }

  private static Bytes key(String text) {
    return Bytes.utf8(text);
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(utf8(key)).setValue(utf8("v")).build();
  }

  private static DeleteRangeRequest delete(String key) {
    return DeleteRangeRequest.newBuilder().setKey(utf8(key)).build();
  }

  /** Fills the disk of a store and waits until both regions reject puts. */
  private static void fill(int store) {
    AVAILABLE.put(Path.of("server-" + store), 0L);
    for (String key : List.of("a/full", "z/full")) {
      Awaitility.await()
          .atMost(Duration.ofSeconds(20))
          .untilAsserted(() -> assertThatThrownBy(() -> client.put(key(key), key("v")))
              .isInstanceOfSatisfying(
                  RefusedException.class,
                  refused -> assertThat(refused.code()).isEqualTo(RefusalCode.NO_SPACE)));
    }
  }

  private static void assertNoSpace(Runnable call) {
    assertThatThrownBy(call::run).isInstanceOfSatisfying(StatusRuntimeException.class, refused -> {
      assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
      assertThat(refused.getStatus().getDescription()).isEqualTo(NO_SPACE);
    });
  }

  private static HttpResponse<String> request(int store, String method, String path, String body)
      throws Exception {
    return request(cluster.storeAddress(store), method, path, body);
  }

  private static HttpResponse<String> request(
      String address, String method, String path, String body) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + path))
        .version(HttpClient.Version.HTTP_1_1)
        .method(method, HttpRequest.BodyPublishers.ofString(body))
        .build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void fullStoreRefusesOnlyWritesThatNeedSpace() throws Exception {
    var kv = KVGrpc.newBlockingStub(first);
    var leases = LeaseGrpc.newBlockingStub(first);
    kv.put(put("a/old"));
    kv.put(put("z/old"));
    long lease =
        leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
    fill(2);

    assertNoSpace(() -> kv.put(put("a/new")));
    assertNoSpace(() -> kv.txn(TxnRequest.newBuilder()
        .addSuccess(RequestOp.newBuilder().setRequestPut(put("z/new")))
        .build()));
    assertNoSpace(() -> kv.txn(TxnRequest.newBuilder()
        .addSuccess(RequestOp.newBuilder().setRequestPut(put("a/both")))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put("z/both")))
        .build()));
    assertNoSpace(
        () -> leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build()));
    assertThatThrownBy(() -> client.transact(tx -> {
          tx.put(key("a/tx"), key("v"));
          tx.put(key("z/tx"), key("v"));
          return true;
        }))
        .hasMessageContaining(NO_SPACE);
    // "a" and "v" in base64.
    HttpResponse<String> json =
        request(1, "POST", "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"dg==\"}");
    assertThat(json.statusCode()).isEqualTo(429);
    assertThat(json.body()).contains(NO_SPACE).contains("\"code\":8");

    assertThat(kv.range(RangeRequest.newBuilder().setKey(utf8("a/old")).build()).getCount())
        .isEqualTo(1);
    assertThat(kv.deleteRange(delete("a/old")).getDeleted()).isEqualTo(1);
    // Deletes keys in both regions with one transaction.
    var deleted = kv.txn(TxnRequest.newBuilder()
        .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete("a/room")))
        .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete("z/old")))
        .build());
    assertThat(deleted.getResponses(1).getResponseDeleteRange().getDeleted()).isEqualTo(1);
    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    kv.compact(CompactionRequest.newBuilder()
        .setRevision(deleted.getHeader().getRevision())
        .setPhysical(true)
        .build());
  }

  @Test
  void aDeletionThatWouldFillAReplicasDiskIsRefusedAndSucceedsInParts() {
    Bytes value = Bytes.wrap(new byte[1_500]);
    cluster
        .client()
        .putAll(IntStream.range(0, 300)
            .boxed()
            .collect(Collectors.toMap(i -> key("a/many/" + i % 3 + "/" + i), i -> value)))
        .join();
    fill(3);

    assertThatThrownBy(
            () -> client.deleteRange(KeyRange.prefix(key("a/many/")), DeleteOptions.DEFAULT))
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> assertThat(refused.code()).isEqualTo(RefusalCode.NO_SPACE))
        .hasMessageContaining("delete at most 131072 bytes");
    assertThat(client.count(KeyRange.prefix(key("a/many/")))).isEqualTo(300);
    assertThat(client
            .deleteRange(KeyRange.prefix(key("a/many/0/")), DeleteOptions.DEFAULT)
            .deleted())
        .isEqualTo(100);
  }

  @Test
  void alarmsHealthAndStatusReportIt() throws Exception {
    var maintenance = MaintenanceGrpc.newBlockingStub(first);
    assertThat(maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsList())
        .isEmpty();
    fill(3);

    AlarmMember raised = AlarmMember.newBuilder()
        .setMemberID(cluster.store(3).orElseThrow().identity().store().value())
        .setAlarm(AlarmType.NOSPACE)
        .build();
    assertThat(maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsList())
        .containsExactly(raised);
    assertThat(maintenance.status(StatusRequest.getDefaultInstance()).getErrorsList())
        .containsExactly("memberID:" + raised.getMemberID() + " alarm:NOSPACE ");
    HttpResponse<String> health = request(3, "GET", "/health", "");
    assertThat(health.statusCode()).isEqualTo(503);
    assertThat(health.body()).isEqualTo("{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}");
    await()
        .untilAsserted(() -> assertThat(request(3, "GET", "/readyz", "").statusCode())
            .as("reads are served")
            .isEqualTo(200));
    assertThat(request(3, "GET", "/health?exclude=NOSPACE", "").statusCode()).isEqualTo(200);
    assertThat(request(3, "GET", "/health?exclude=CORRUPT", "").statusCode()).isEqualTo(503);
    gatewayReportsEveryFullStore();
    assertThat(regions()).allMatch(Located::isReadOnly).allMatch(Located::isLed);

    freeSpace();
    Awaitility.await().untilAsserted(() -> {
      assertThat(maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsList())
          .isEmpty();
      assertThat(request(3, "GET", "/health", "").statusCode()).isEqualTo(200);
      assertThat(regions()).noneMatch(Located::isReadOnly);
    });
  }

  private static void gatewayReportsEveryFullStore() throws Exception {
    GatewayNode.Setup setup = new GatewayNode.Setup(
        HostPort.parse("127.0.0.1:0"),
        Optional.empty(),
        Optional.empty(),
        ClientConfig.of(cluster.pdAddresses()),
        StoreLimits.defaults().messageBytes(),
        Duration.ofMinutes(10),
        Optional.empty());
    try (GatewayNode gateway = GatewayNode.start(setup, new SimpleMeterRegistry())) {
      HttpResponse<String> health = request(gateway.address(), "GET", "/health", "");
      assertThat(health.statusCode()).isEqualTo(503);
      assertThat(health.body()).contains("ALARM NOSPACE");
      for (String well :
          List.of("/health?exclude=NOSPACE", "/health?serializable=true", "/readyz")) {
        assertThat(request(gateway.address(), "GET", well, "").statusCode())
            .as(well)
            .isEqualTo(200);
      }
    }
  }

  @Test
  void aFullStoreStartsAgainAndStillRefuses() {
    client.put(key("a/kept"), key("v"));
    fill(1);
    cluster.killStore(1);
    cluster.startStore(1);
    cluster.awaitReady(Duration.ofSeconds(30));
    assertThat(client.get(key("a/kept"))).isPresent();
    fill(1);
  }

  @Test
  void aRegionWithoutAMajorityHasNoLeader() {
    cluster.killStore(2);
    cluster.killStore(3);
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> assertThat(regions()).noneMatch(Located::isLed));
    cluster.startStore(2);
    cluster.startStore(3);
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> assertThat(regions()).allMatch(Located::isLed));
  }

  private static List<Located> regions() {
    return cluster.client().placement().lookup(KeyRange.ALL, 0).join().regions();
  }
}
