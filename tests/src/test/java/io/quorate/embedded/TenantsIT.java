package io.quorate.embedded;

import static io.quorate.embedded.NamespaceCluster.TIMEOUT;
import static io.quorate.embedded.NamespaceCluster.eventually;
import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.auth.Callers;
import io.quorate.auth.TxnSecret;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.KeyValue;
import io.quorate.client.Namespaces;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.NamespaceRoot;
import io.quorate.proto.NamespaceSettings;
import io.quorate.proto.NamespaceStatus;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.RequestBatch;
import io.quorate.proto.Response;
import io.quorate.proto.ResponseBatch;
import io.quorate.proto.StoreServiceGrpc;
import io.quorate.proto.etcd.AuthDisableRequest;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.MoveLeaderRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.store.GatewayNode;
import io.quorate.store.StoreLimits;
import io.quorate.testing.ReceivedResponses;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * What a tenant keeps, brings or leaves behind reaches no other one. Each case has namespaces of
 * its own.
 */
class TenantsIT {
  private static final Bytes KEY = utf8("app/k");
  private static final NamespaceRoot ROOT =
      NamespaceRoot.newBuilder().setPassword("secret").build();

  private static final TxnSecret SECRET = TxnSecret.random();

  private static NamespaceCluster cluster;
  private static Namespaces namespaces;

  @BeforeAll
  static void start() throws Exception {
    cluster = new NamespaceCluster(1);
    namespaces = cluster.operator.namespaces();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static NamespaceSettings.Builder settings() {
    return NamespaceSettings.newBuilder();
  }

  /** Creates a namespace that requires authentication, and returns a client of its root. */
  private static QuorateClient create(String name, NamespaceSettings.Builder settings) {
    namespaces.create(name, settings.build(), ROOT).join();
    return cluster.client(cluster.config(name + "/root"));
  }

  private static Channel shared(String user) {
    return NamespaceCluster.with(
        cluster.login(user), cluster.channel(cluster.processes.storeAddress(1)));
  }

  private static void put(Channel channel) {
    KVGrpc.newBlockingStub(channel)
        .put(PutRequest.newBuilder().setKey(KEY.toByteString()).build());
  }

  private static ReceivedResponses<WatchResponse> watch(Channel channel) throws Exception {
    ReceivedResponses<WatchResponse> received = new ReceivedResponses<>();
    WatchGrpc.newStub(channel)
        .watch(received)
        .onNext(WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY.toByteString()))
            .build());
    assertThat(received.next().getCanceled()).isFalse();
    return received;
  }

  private static void assertEndsWithoutEvents(ReceivedResponses<WatchResponse> watch)
      throws Exception {
    assertThat(Status.fromThrowable(watch.failure()).getCode())
        .isIn(Status.Code.UNAVAILABLE, Status.Code.CANCELLED);
    assertThat(watch.poll(0)).isNull();
  }

  @Test
  void aWatchEndsWhenItsUserLosesThePermission() throws Exception {
    QuorateClient root = create("revoked", settings());
    Users.add(root, "web", "READ");
    ReceivedResponses<WatchResponse> ofEtcd = watch(shared("revoked/web"));
    long first = root.blocking().put(KEY, utf8("permitted")).revision();
    assertThat(ofEtcd.next().getEventsCount()).isOne();
    List<Bytes> seen = new CopyOnWriteArrayList<>();
    CompletableFuture<?> ofSdk = cluster
        .client(cluster.config("revoked/web"))
        .watch(
            KeyRange.single(KEY),
            WatchOptions.DEFAULT.from(first),
            update -> update.events().forEach(event -> seen.add(event.kv().value())))
        .done();
    eventually().until(() -> !seen.isEmpty());

    Users.administer(root, "revoke_role {name: 'web' role: 'web'}");
    root.blocking().put(KEY, utf8("forbidden"));

    assertEndsWithoutEvents(ofEtcd);
    assertThat(ofSdk)
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withMessageContaining("permission denied");
    assertThat(seen).containsExactly(utf8("permitted"));
  }

  @Test
  void theNextTenantOnAPortIsClosedToTheClientsOfTheFirst() throws Exception {
    int port = FreePorts.take(1).get(0);
    namespaces.create("first", settings().setPort(port).build(), ROOT).join();
    Channel channel = cluster.port(port);
    ReceivedResponses<WatchResponse> watch =
        watch(NamespaceCluster.with(cluster.login("first/root"), channel));

    namespaces.drop("first").join();
    create("second", settings().setPort(port)).blocking().put(KEY, KEY);

    assertEndsWithoutEvents(watch);
    NamespaceCluster.awaitServing(channel);
    assertThatThrownBy(() -> put(channel)).hasMessageContaining("user name is empty");
    eventually()
        .untilAsserted(() -> assertThat(metrics(port))
            .contains(
                "etcd_server_has_leader 1",
                "etcd_debugging_mvcc_keys_total 1",
                "grpc_method=\"Put\"")
            .doesNotContain("quorate_", "grpc_method=\"Watch\""));
  }

  @Test
  void aNamespaceIsAsClosedAsItsClusterAndItsPasswordIsNeverUseless() throws Exception {
    try (EmbeddedCluster open =
        EmbeddedCluster.builder().stores(1).clusterKey(cluster.key).start()) {
      int port = FreePorts.take(1).get(0);
      open.client()
          .namespaces()
          .create("early", settings().setPort(port).build())
          .join();
      Channel anonymous = cluster.port(port);
      put(anonymous);
      ReceivedResponses<WatchResponse> watch = watch(anonymous);
      try (QuorateClient early = open.client().namespace("early")) {
        Users.administer(early, "user_add {name: 'root' password: 'secret'}");
        Users.administer(early, "grant_role {user: 'root' role: 'root'}");
        assertThatThrownBy(() -> Users.administer(early, "enable {}"))
            .hasMessageContaining("'quorate auth enable' first");
      }
      assertThatThrownBy(() ->
              open.client().namespaces().create("own", settings().build(), ROOT).join())
          .hasMessageContaining("'quorate auth enable' first");

      Users.addRoot(open);
      Users.enable(open);

      assertThatThrownBy(() -> put(anonymous)).hasMessageContaining("user name is empty");
      AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(anonymous);
      assertThatThrownBy(
              () -> auth.userAdd(AuthUserAddRequest.newBuilder().setName("x").build()))
          .hasMessageContaining("user name is empty");
      Metadata login = new Metadata();
      login.put(
          Callers.TOKEN,
          auth.authenticate(AuthenticateRequest.newBuilder()
                  .setName("root")
                  .setPassword("secret")
                  .build())
              .getToken());
      Channel tenant = NamespaceCluster.with(login, anonymous);
      put(tenant);
      assertEndsWithoutEvents(watch);

      try (QuorateClient root = QuorateClient.open(ClientConfig.of(open.pdAddresses())
          .withCredentials(Credentials.user("root", "secret")))) {
        AuthGrpc.newBlockingStub(tenant).authEnable(AuthEnableRequest.getDefaultInstance());
        assertThatThrownBy(() -> Users.administer(root, "disable {}"))
            .hasMessageContaining("--namespace early");
        AuthGrpc.newBlockingStub(tenant).authDisable(AuthDisableRequest.getDefaultInstance());
        assertThatThrownBy(() -> put(anonymous)).hasMessageContaining("user name is empty");
        Users.administer(root, "disable {}");
      }
      put(anonymous);
    }
  }

  private static String metrics(int port) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:" + port + "/metrics"))
        .version(HttpClient.Version.HTTP_1_1)
        .build();
    return HttpClient.newHttpClient()
        .send(request, HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private static GatewayNode gateway(int port) {
    return GatewayNode.start(
        new GatewayNode.Setup(
            HostPort.parse("127.0.0.1:" + port),
            Optional.empty(),
            Optional.empty(),
            ClientConfig.of(cluster.processes.pdAddresses()),
            StoreLimits.defaults().messageBytes(),
            Duration.ofMinutes(10),
            Optional.of(cluster.key)),
        new SimpleMeterRegistry());
  }

  @Test
  void noNamespaceGetsThePortOfAGateway() {
    int port = FreePorts.take(1).get(0);
    try (GatewayNode gateway = gateway(port)) {
      put(NamespaceCluster.with(cluster.login("root"), cluster.channel(gateway.address())));

      assertThatThrownBy(() -> create("clash", settings().setPort(port)))
          .hasMessageContaining("a gateway listens on port " + port);
    }
  }

  @Test
  void aSuspendedNamespaceServesOnlyTheOperatorAndATokenSurvivesItsRenaming() throws Exception {
    QuorateClient root = create("unpaid", settings());
    Channel etcd = shared("unpaid/root");
    put(etcd);
    assertThat(root.blocking().get(KEY)).isPresent();
    ReceivedResponses<WatchResponse> watch = watch(etcd);

    namespaces.suspend("unpaid").join();

    assertThatThrownBy(() -> put(etcd)).hasMessageContaining("namespace is suspended");
    assertThatThrownBy(() -> root.blocking().put(KEY, KEY))
        .hasMessageContaining("namespace is suspended");
    assertEndsWithoutEvents(watch);
    try (QuorateClient operator = cluster.operator.namespace("unpaid")) {
      assertThat(operator.blocking().get(KEY).orElseThrow().version()).isOne();
    }

    namespaces.rename("unpaid", "paid").join();
    namespaces.resume("paid").join();

    put(etcd);
    put(shared("paid/root"));
    assertThat(root.blocking().get(KEY).orElseThrow().version()).isEqualTo(3);
    assertThatThrownBy(() -> cluster.login("unpaid/root"))
        .hasMessageContaining("authentication failed");
    assertThatThrownBy(() -> namespaces.rename("paid", "default").join())
        .hasMessageContaining("already exists");
  }

  @Test
  void whatATenantBringsToPdIsLimited() throws Exception {
    QuorateClient root = create("greedy", settings().setAuthQuotaBytes(1000));
    Users.administer(
        root, "import_user {name: 'slow' password_hash: '$2a$31$%s'}".formatted("a".repeat(53)));
    assertThatThrownBy(() -> cluster.login("greedy/slow")).hasMessageContaining("bcrypt cost");

    Users.administer(root, "role_add {name: 'app'}");
    assertThatThrownBy(() -> Users.administer(
            root, "grant_permission {name: 'app' perm {key: '%s'}}".formatted("k".repeat(1000))))
        .hasMessageContaining("--auth-quota");
    assertThat(namespaces.show("greedy").join().getAuthBytes()).isBetween(100L, 1000L);

    assertThatThrownBy(() -> MaintenanceGrpc.newBlockingStub(shared("greedy/root"))
            .moveLeader(MoveLeaderRequest.getDefaultInstance()))
        .hasMessageContaining("permission denied");
    try (QuorateClient restore = cluster.operator.namespace("greedy")) {
      assertThatThrownBy(
              () -> restore.placement().history().raiseRevision(1L << 60).join())
          .hasMessageContaining("above 2^52");
    }
  }

  @Test
  void anErrorNamesTheKeyWithoutThePrefix() {
    QuorateClient root = create("errors", settings());
    root.blocking().put(KEY, KEY);

    assertThatThrownBy(() -> root.blocking().add(KEY, 1))
        .hasMessageContaining("of key app/k is no");
  }

  /** Sends one request of the SDK's protocol to the first region of the client's namespace. */
  private static Response send(Channel channel, QuorateClient of, Request.Builder request)
      throws Exception {
    RegionDescriptor region = of.placement().listRegions().join().get(0).region();
    ReceivedResponses<ResponseBatch> received = new ReceivedResponses<>();
    StreamObserver<RequestBatch> stream = StoreServiceGrpc.newStub(channel).exchange(received);
    stream.onNext(RequestBatch.newBuilder()
        .setEnvelope(Wire.clientEnvelope(of.placement().clusterId(), 1, new StoreId(1)))
        .addRequests(request
            .setRequestId(1)
            .setRegionId(region.id().value())
            .setEpoch(Wire.epoch(region.epoch()))
            .setTxnSecret(SECRET.bytes()))
        .build());
    Response response = received.next().getResponses(0);
    stream.onCompleted();
    return response;
  }

  @Test
  void aUserNeitherCommitsAheadNorHoldsKeysThatItMayOnlyRead() throws Exception {
    QuorateClient root = create("steps", settings());
    Users.add(root, "web", "READWRITE");
    Users.administer(root, "grant_permission {name: 'web' perm {permType: READ key: 'config'}}");
    Channel web = shared("steps/web");
    Bytes config = utf8("config");
    long now = root.blocking().put(config, KEY).revision();
    Request.Builder lock = Request.newBuilder();
    lock.getPrewriteBuilder()
        .setTxnId(SECRET.id(1).toByteString())
        .setStartRevision(now)
        .setPrimary(KEY.toByteString())
        .setTtlMs(60_000)
        .addReads(Wire.range(KeyRange.single(config)))
        .addMutationsBuilder()
        .setKey(KEY.toByteString())
        .getPutBuilder();
    assertThat(send(web, root, lock).hasPrewrite()).isTrue();
    Request.Builder commit = Request.newBuilder();
    commit
        .getCommitBuilder()
        .setTxnId(SECRET.id(1).toByteString())
        .setPrimary(KEY.toByteString())
        .setCommitRevision(now + 1000);

    assertThat(send(web, root, commit).getRefusal().getCode())
        .isEqualTo(RefusalCode.FUTURE_REVISION);
    long written = root.blocking()
        .put(config, config, PutOptions.DEFAULT.withTimeout(Duration.ofSeconds(30)))
        .revision();

    commit.getCommitBuilder().setCommitRevision(written);
    assertThat(send(web, root, commit).getRefusal().getCode()).isEqualTo(RefusalCode.ROLLED_BACK);
  }

  @Test
  void oldVersionsFillTheStorageQuotaUntilACompaction() {
    QuorateClient root = create("history", settings().setStorageQuotaBytes(50_000));
    Bytes value = Bytes.wrap(new byte[10_000]);
    eventually()
        .untilAsserted(() -> assertThatThrownBy(() -> root.blocking().put(KEY, value))
            .hasMessageContaining("database space exceeded"));
    NamespaceStatus full = namespaces.show("history").join();
    assertThat(full.getLiveBytes()).isLessThan(11_000);
    assertThat(full.getHistoryBytes()).isGreaterThan(39_000);

    root.blocking().compact(root.blocking().snapshot().revision());

    eventually()
        .ignoreException(RefusedException.class)
        .until(() -> root.blocking().put(KEY, KEY).revision() > 0);
  }

  @Test
  void aDropLeavesNoRegionAndNoTraceInTheNeighbourThatTakesItsPlace() {
    QuorateClient left = create("left", settings());
    QuorateClient gone = create("gone", settings().setRetentionMs(1));
    namespaces.create("empty", settings().setRetentionMs(1).build()).join();
    long old = left.blocking().put(KEY, utf8("old")).revision();
    left.blocking().put(KEY, utf8("new"));
    try (QuorateClient operator = cluster.operator.namespace("gone")) {
      NamespaceCluster.split(operator, "m");
    }
    gone.blocking()
        .putAll(
            Map.of(KEY, KEY, utf8("z"), KEY),
            PutOptions.DEFAULT.withLease(gone.blocking().leases().grant(3600).id()));
    int id = namespaces.show("gone").join().getInfo().getId();
    eventually().until(() -> namespaces.show("gone").join().getInfo().getCompacted() > old);

    namespaces.drop("gone").join();

    eventually()
        .until(() -> cluster.operator.placement().listAllRegions().join().stream()
            .noneMatch(located -> NamespaceKeys.of(located.region().range()) == id));
    assertThat(left.blocking().range(KeyRange.ALL, RangeOptions.DEFAULT.at(old)).kvs())
        .extracting(KeyValue::value)
        .containsExactly(utf8("old"));
    assertThat(left.placement().listRegions().join())
        .extracting(located -> located.region().range())
        .containsExactly(KeyRange.ALL);
    assertThat(left.blocking().leases().list()).isEmpty();
    assertThat(namespaces.show("empty").join().getInfo().getCompacted())
        .as("it still accepts a restore")
        .isZero();
  }
}
